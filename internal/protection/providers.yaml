# What the operator knows about the addresses of managed resources. kinds.txt says which kinds are protected.
#
# Every field in this file is directly below spec.forProvider. The address of a managed resource consists of its
# ProviderConfig, its external name, and the places and parents of its kind. A pipeline cannot change the address of a
# protected resource, and two resources are different if their addresses differ in more than attributes.

# The places and parents of every kind. A parent names the resource that contains this one, and also counts as
# <field>Ref or <field>Selector. Its case does not matter.
places: [region, location, project, namespace]
parents: [resourceGroupName, serverId, serverName, accountName, instance, datasetId, keyRing, databaseName]

# This file has all parents of the built-in protected kinds in these groups and their subgroups. For any other
# kind, each string and reference may be a parent.
checked: [aws.upbound.io, azure.upbound.io, gcp.upbound.io, sql.crossplane.io, helm.crossplane.io]

# The kinds that differ from the above, sorted by provider, API group and kind. A group also stands for its namespaced
# form, which contains ".m.". The kind "*" stands for each kind of its group and that group's subgroups, and adds to
# their own entries. A kind's own parents override the attributes of "*".
#
#   parents              Further parents: the fields from which the provider builds the resource's ID, in any of its
#                        releases. With another value, it finds nothing and creates an empty resource. They include
#                        the resource's own name if the provider reads that from a field.
#   possibleParents      Lists that may select another resource.
#   attributes           Places or parents of every kind that do not identify this one. A pipeline still cannot
#                        change them, because that would replace the resource.
#   movable              Places or parents of every kind that this one can change in place.
#   container            The resource has no data of its own, so several XRs may make sure that it exists. For a
#                        provider-kubernetes Object, list the kind of the manifest.
#   ignoresExternalName  The provider never reads the annotation crossplane.io/external-name.
kinds:
  # Kubernetes, and the providers for Helm, Kubernetes, SQL, Terraform and OpenTofu. env and initArgs can select a state backend.
  core:
    Namespace: {container: true}
  apiextensions.k8s.io:
    CustomResourceDefinition: {container: true}
  helm.crossplane.io:
    Release: {parents: [namespace]}
  kubernetes.crossplane.io:
    Object: {ignoresExternalName: true}
  mssql.sql.crossplane.io:
    Grant: {ignoresExternalName: true}
  mysql.sql.crossplane.io:
    Grant: {ignoresExternalName: true}
  opentofu.upbound.io:
    Workspace: {possibleParents: [env, initArgs]}
  postgresql.sql.crossplane.io:
    DefaultPrivileges: {ignoresExternalName: true}
    Extension: {ignoresExternalName: true}
    Grant: {ignoresExternalName: true}
    Schema: {parents: [database]}
  tf.crossplane.io:
    Workspace: {possibleParents: [env, initArgs]}
  tf.upbound.io:
    Workspace: {possibleParents: [env, initArgs]}

  # provider-upjet-aws. For a global resource, the region only selects the API endpoint.
  cloudformation.aws.upbound.io:
    Stack: {parents: [name]}
  codeartifact.aws.upbound.io:
    Repository: {parents: [domain]}
  docdb.aws.upbound.io:
    GlobalCluster: {attributes: [databaseName, region]}
  dynamodb.aws.upbound.io:
    GlobalTable: {attributes: [region]}
  ec2.aws.upbound.io:
    # An address can move to another instance.
    EIP: {movable: [instance]}
  ecrpublic.aws.upbound.io:
    # An account has one public registry.
    Repository: {attributes: [region]}
  glue.aws.upbound.io:
    CatalogDatabase: {parents: [catalogId]}
    CatalogTable: {parents: [catalogId]}
  keyspaces.aws.upbound.io:
    Table: {parents: [keyspaceName, tableName]}
  kinesisanalyticsv2.aws.upbound.io:
    ApplicationSnapshot: {parents: [applicationName]}
  neptune.aws.upbound.io:
    GlobalCluster: {attributes: [region]}
  rds.aws.upbound.io:
    Cluster: {attributes: [databaseName]}
    GlobalCluster: {attributes: [databaseName, region]}
  redshift.aws.upbound.io:
    Cluster: {attributes: [databaseName]}
  s3.aws.upbound.io:
    Object: {parents: [bucket, key]}
  schemas.aws.upbound.io:
    Schema: {parents: [name, registryName]}
  timestreamwrite.aws.upbound.io:
    Table: {parents: [tableName]}

  # provider-upjet-azure. The ID of a built-in protected kind never contains its location.
  azure.upbound.io:
    "*": {attributes: [location]}
    ResourceGroup: {container: true}
  cache.azure.upbound.io:
    RedisEnterpriseDatabase: {parents: [clusterId]}
  compute.azure.upbound.io:
    SharedImage: {parents: [galleryName]}
  cosmosdb.azure.upbound.io:
    CassandraDatacenter: {parents: [cassandraClusterId]}
    CassandraTable: {parents: [cassandraKeyspaceId]}
  dataprotection.azure.upbound.io:
    BackupInstanceBlobStorage: {parents: [vaultId]}
    BackupInstanceDisk: {parents: [vaultId]}
    BackupInstanceKubernetesCluster: {parents: [vaultId]}
    BackupInstancePostgreSQL: {parents: [vaultId]}
    # serverId is the server that it backs up.
    BackupInstancePostgreSQLFlexibleServer: {parents: [vaultId], attributes: [serverId]}
  eventgrid.azure.upbound.io:
    DomainTopic: {parents: [domainName]}
  eventhub.azure.upbound.io:
    # The ID uses namespaceName before provider v3, and namespaceId since.
    EventHub: {parents: [namespaceId, namespaceName]}
    NamespaceSchemaGroup: {parents: [namespaceId]}
  healthcareapis.azure.upbound.io:
    HealthcareDICOMService: {parents: [workspaceId]}
    HealthcareFHIRService: {parents: [workspaceId], attributes: [resourceGroupName]}
  keyvault.azure.upbound.io:
    Certificate: {parents: [keyVaultId]}
    Key: {parents: [keyVaultId]}
    Secret: {parents: [keyVaultId]}
  kusto.azure.upbound.io:
    Database: {parents: [clusterName]}
  machinelearningservices.azure.upbound.io:
    AIFoundryProject: {parents: [aiServicesHubId]}
  netapp.azure.upbound.io:
    Snapshot: {parents: [poolName, volumeName]}
    Volume: {parents: [poolName]}
  notificationhubs.azure.upbound.io:
    NotificationHub: {parents: [namespaceName]}
  oracle.azure.upbound.io:
    AutonomousDatabaseBackup: {parents: [autonomousDatabaseId]}
  servicebus.azure.upbound.io:
    Queue: {parents: [namespaceId]}
    Subscription: {parents: [topicId]}
    Topic: {parents: [namespaceId]}
  sql.azure.upbound.io:
    MSSQLManagedDatabase: {parents: [managedInstanceId]}
  storage.azure.upbound.io:
    # Provider v3 uses the parents that end in Id, and earlier releases use those that end in Name.
    Blob: {parents: [storageAccountName, storageContainerId, storageContainerName]}
    Container: {parents: [storageAccountId, storageAccountName]}
    DataLakeGen2FileSystem: {parents: [storageAccountId]}
    Queue: {parents: [storageAccountId, storageAccountName]}
    Share: {parents: [storageAccountId, storageAccountName]}
    # Provider v3 builds the ID from the fields if the external name is a URL, which earlier releases assigned.
    Table: {parents: [name, storageAccountId, storageAccountName]}
  synapse.azure.upbound.io:
    SQLPool: {parents: [synapseWorkspaceId]}

  # provider-upjet-gcp. The project identifies a resource even where the ID template uses the ProviderConfig's.
  apigee.gcp.upbound.io:
    EnvKeystore: {parents: [envId]}
    Environment: {parents: [orgId]}
    Instance: {parents: [orgId], attributes: [location]}
  bigquery.gcp.upbound.io:
    Dataset: {attributes: [location]}
  bigtable.gcp.upbound.io:
    Table: {parents: [instanceName]}
  compute.gcp.upbound.io:
    Disk: {parents: [zone]}
    Instance: {parents: [zone]}
  dataplex.gcp.upbound.io:
    Zone: {parents: [lake]}
  logging.gcp.upbound.io:
    FolderBucketConfig: {parents: [bucketId, folder]}
    ProjectBucketConfig: {parents: [bucketId]}
  privateca.gcp.upbound.io:
    CertificateAuthority: {parents: [pool]}
  pubsub.gcp.upbound.io:
    LiteSubscription: {parents: [zone], attributes: [region]}
    LiteTopic: {parents: [zone], attributes: [region]}
  sql.gcp.upbound.io:
    DatabaseInstance: {attributes: [region]}
  storage.gcp.upbound.io:
    # All projects share one set of bucket names.
    Bucket: {attributes: [location, project]}
