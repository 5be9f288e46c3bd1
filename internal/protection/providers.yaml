# What the operator knows about the addresses of managed resources. kinds.txt says which kinds are protected.
#
# Every field in this file is directly below spec.forProvider. The address of a managed resource consists of its
# ProviderConfig, its external name, and the places and parents of its kind. A pipeline cannot change the address of a
# protected resource, and two resources are different if their addresses are.

# The places and parents of every kind. A parent names the resource that contains this one, and also counts as
# <field>Ref or <field>Selector. Its case does not matter.
places: [region, location, project, namespace]
parents: [resourceGroupName, serverId, serverName, accountName, instance, datasetId, keyRing, databaseName]

# This file has all parents of the built-in protected kinds in these groups and their subgroups. For any other
# kind, each string and reference may be a parent.
checked: [aws.upbound.io, azure.upbound.io, gcp.upbound.io, sql.crossplane.io, helm.crossplane.io]

# The kinds that differ from the above, by API group. A group also stands for its namespaced form, which contains
# ".m.". The kind "*" stands for each kind of its group and that group's subgroups, and adds to their own entries.
#
#   parents              Further parents: the fields from which the provider builds the resource's ID. With another
#                        value, it finds nothing and creates an empty resource.
#   possibleParents      Fields that are not strings, and may select another resource.
#   attributes           Places or parents of every kind that do not identify this one. A pipeline still cannot
#                        change them, because that would replace the resource.
#   movable              Places or parents of every kind that this one can change in place.
#   container            The resource has no data of its own, so several XRs may make sure that it exists. For a
#                        provider-kubernetes Object, list the kind of the manifest.
#   ignoresExternalName  The provider never reads the annotation crossplane.io/external-name.
kinds:
  core:
    Namespace: {container: true}
  kubernetes.crossplane.io:
    Object: {ignoresExternalName: true}
  mssql.sql.crossplane.io:
    Grant: {ignoresExternalName: true}
  mysql.sql.crossplane.io:
    Grant: {ignoresExternalName: true}
  postgresql.sql.crossplane.io:
    DefaultPrivileges: {ignoresExternalName: true}
    Extension: {ignoresExternalName: true}
    Grant: {ignoresExternalName: true}
    Schema: {parents: [database]}
  apiextensions.k8s.io:
    CustomResourceDefinition: {container: true}
  codeartifact.aws.upbound.io:
    Repository: {parents: [domain]}
  ec2.aws.upbound.io:
    EIP: {movable: [instance]}
  glue.aws.upbound.io:
    CatalogDatabase: {parents: [catalogId]}
    CatalogTable: {parents: [catalogId]}
  keyspaces.aws.upbound.io:
    Table: {parents: [keyspaceName]}
  kinesisanalyticsv2.aws.upbound.io:
    ApplicationSnapshot: {parents: [applicationName]}
  rds.aws.upbound.io:
    Cluster: {attributes: [databaseName]}
    GlobalCluster: {attributes: [databaseName]}
  redshift.aws.upbound.io:
    Cluster: {attributes: [databaseName]}
  s3.aws.upbound.io:
    Object: {parents: [bucket]}
  schemas.aws.upbound.io:
    Schema: {parents: [registryName]}
  azure.upbound.io:
    ResourceGroup: {container: true, attributes: [location]}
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
    BackupInstancePostgreSQLFlexibleServer: {parents: [vaultId]}
  dbformysql.azure.upbound.io:
    FlexibleServer: {attributes: [location]}
  dbforpostgresql.azure.upbound.io:
    FlexibleServer: {attributes: [location]}
  eventgrid.azure.upbound.io:
    DomainTopic: {parents: [domainName]}
  eventhub.azure.upbound.io:
    EventHub: {parents: [namespaceName, namespaceId]}
    NamespaceSchemaGroup: {parents: [namespaceId]}
  healthcareapis.azure.upbound.io:
    HealthcareDICOMService: {parents: [workspaceId]}
    HealthcareFHIRService: {parents: [workspaceId]}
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
    Blob: {parents: [storageAccountId, storageAccountName, storageContainerName, storageContainerId]}
    Container: {parents: [storageAccountId, storageAccountName]}
    DataLakeGen2FileSystem: {parents: [storageAccountId]}
    Queue: {parents: [storageAccountId, storageAccountName]}
    Share: {parents: [storageAccountId, storageAccountName]}
  synapse.azure.upbound.io:
    SQLPool: {parents: [synapseWorkspaceId]}
  apigee.gcp.upbound.io:
    EnvKeystore: {parents: [envId]}
    Environment: {parents: [orgId]}
    Instance: {parents: [orgId]}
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
    FolderBucketConfig: {parents: [folder, bucketId]}
    ProjectBucketConfig: {parents: [bucketId]}
  privateca.gcp.upbound.io:
    CertificateAuthority: {parents: [pool]}
  pubsub.gcp.upbound.io:
    LiteSubscription: {parents: [zone]}
    LiteTopic: {parents: [zone]}
  sql.gcp.upbound.io:
    DatabaseInstance: {attributes: [region]}
  storage.gcp.upbound.io:
    Bucket: {attributes: [location]}
  tf.upbound.io:
    Workspace: {possibleParents: [initArgs]}
