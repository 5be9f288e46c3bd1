// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

const (
	s3Bucket      = "s3.aws.m.upbound.io/v1beta1 Bucket"
	legacyBucket  = "s3.aws.upbound.io/v1beta1 Bucket"
	kmsKey        = "kms.aws.m.upbound.io/v1beta1 Key"
	rdsCluster    = "rds.aws.m.upbound.io/v1beta1 Cluster"
	gcpDatabase   = "sql.gcp.m.upbound.io/v1beta1 Database"
	azureServer   = "dbforpostgresql.azure.m.upbound.io/v1beta1 FlexibleServer"
	azureDatabase = "dbforpostgresql.azure.m.upbound.io/v1beta1 FlexibleServerDatabase"
	resourceGroup = "azure.m.upbound.io/v1beta1 ResourceGroup"
	eventHub      = "eventhub.azure.m.upbound.io/v1beta1 EventHub"
	pgDatabase    = "postgresql.sql.m.crossplane.io/v1alpha1 Database"
	helmRelease   = "helm.m.crossplane.io/v1beta1 Release"
	kubeObject    = "kubernetes.m.crossplane.io/v1alpha1 Object"
	workspace     = "tf.m.upbound.io/v1beta1 Workspace"
	unknownKind   = "example.org/v1 Database"

	namedShop       = "annotations: {crossplane.io/external-name: shop}"
	orphanPolicies  = "managementPolicies: [Observe, Create, Update]"
	ownConfig       = "providerConfigRef: {kind: ProviderConfig, name: default}"
	commonNamespace = "manifest: {apiVersion: v1, kind: Namespace, metadata: {name: common}}"
	dataVolume      = "manifest: {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}}"
	platformVolume  = "manifest: {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, namespace: platform}}"
)

// An mrFields has the parts of the MR "shop", in YAML without braces.
type mrFields struct{ kind, metadata, parameters, spec, status string }

func (f mrFields) in(t *testing.T, namespace string) *unstructured.Unstructured {
	t.Helper()
	apiVersion, kind, _ := strings.Cut(f.kind, " ")
	return object(t, fmt.Sprintf("apiVersion: %s, kind: %s, metadata: {name: shop, namespace: %q, %s}, spec: {forProvider: {%s}, %s}, status: {%s}",
		apiVersion, kind, namespace, f.metadata, f.parameters, f.spec, f.status))
}

func observingUID(spec, uid string) mrFields {
	return mrFields{kind: kubeObject, parameters: commonNamespace, spec: spec, status: "atProvider: {manifest: {metadata: {uid: '" + uid + "'}}}"}
}

func haveCommonKey(a, b []string) bool {
	return slices.ContainsFunc(a, func(key string) bool { return slices.Contains(b, key) })
}

func TestComparisonOfAddresses(t *testing.T) {
	t.Parallel()
	type pair [2]mrFields
	both := func(f mrFields) pair { return pair{f, f} }
	parameters := func(a, b string) pair { return pair{{parameters: a}, {parameters: b}} }
	specs := func(a, b string) pair { return pair{{spec: a}, {spec: b}} }
	ids := func(a, b string) pair {
		return pair{{status: "atProvider: {id: " + a + "}"}, {status: "atProvider: {id: " + b + "}"}}
	}
	observed := func(spec, a, b string) pair {
		return pair{observingUID(spec, a), observingUID(spec, b)}
	}
	// project returns a stored MR of a pipeline that has applied the parameters, and one without a project.
	project := func(applied string) pair {
		const entry = `, managedFields: [{manager: apiextensions.crossplane.io/composed/a, operation: Apply, fieldsV1: {"f:spec": {"f:forProvider": {%s}}}}]`
		return pair{{metadata: namedShop + fmt.Sprintf(entry, applied), parameters: "project: p"}, {}}
	}
	for _, tc := range []struct {
		want   Relation
		reason string
		kind   string
		// The first is in the namespace a, and the second in b. The default external name is shop.
		pair pair
	}{
		{Same, "all parts are equal", s3Bucket, parameters("region: a", "region: A")},
		{Same, "the default ProviderConfig is the cluster's", s3Bucket, specs("", "providerConfigRef: {kind: ClusterProviderConfig, name: default}")},
		{Same, "policies are no part of an address", s3Bucket, specs(orphanPolicies, "managementPolicies: [Observe]")},
		{Same, "an ID that is not reported yet says nothing", s3Bucket, ids("a", "0")},
		{Same, "all parents of the kind are known", rdsCluster, parameters("engineVersion: '15', kmsKeyIdRef: {name: a}", "engineVersion: '16', kmsKeyIdSelector: {}")},
		{Same, "Azure ignores case, and a value overrides its reference", azureDatabase, parameters("serverId: /a/B, serverIdRef: {name: x}", "serverId: /A/b")},
		{Same, "both refer to one object", gcpDatabase, parameters("instance: x, instanceRef: {name: x}", "instanceRef: {name: x, namespace: a}")},
		{Same, "the provider will fill in the same project", gcpDatabase, project("")},
		{Same, "both name one Helm namespace", helmRelease, parameters("namespace: x", "namespace: x")},
		{Same, "the manifest identifies an Object", kubeObject, pair{{parameters: platformVolume}, {metadata: "annotations: {}", parameters: platformVolume}}},
		{Same, "one Object has yet to see that its Namespace was recreated", kubeObject, observed("", "a", "b")},
		{Same, "a Namespace is in no namespace", kubeObject, both(mrFields{parameters: commonNamespace})},
		{Same, "an Object's manifest is in its namespace by default", kubeObject, parameters(dataVolume, strings.Replace(platformVolume, "platform", "a", 1))},
		{Same, "a Secret is no parent", unknownKind, parameters("host: x, passwordSecretRef: {name: a}", "host: x, passwordSecretRef: {name: b}")},
		{Same, "this is the first database in the cluster", rdsCluster, parameters("databaseName: a", "databaseName: b")},
		{Same, "this is the first database in the cluster", "rds.aws.upbound.io/v1beta1 GlobalCluster", parameters("databaseName: a", "databaseName: b")},
		{Same, "this is the first database in the cluster", "redshift.aws.upbound.io/v1beta1 Cluster", parameters("databaseName: a", "")},
		{Same, "an Azure ID has no location", azureServer, parameters("resourceGroupName: g, location: a", "resourceGroupName: g, location: b")},
		{Same, "the name is global", "storage.gcp.m.upbound.io/v1beta1 Bucket", parameters("location: EU", "location: US")},
		{Same, "the name is unique in the project", "bigquery.gcp.m.upbound.io/v1beta1 Dataset", parameters("location: EU", "location: US")},
		{Same, "the name is unique in the project", "sql.gcp.m.upbound.io/v1beta1 DatabaseInstance", parameters("region: a", "region: b")},
		{Same, "an IP address can move", "ec2.aws.m.upbound.io/v1beta1 EIP", parameters("instance: a", "instance: b")},
		{Same, "both use one state", workspace, parameters("initArgs: [-backend-config=key=a]", "initArgs: [-backend-config=key=a]")},

		{Unknown, "two ProviderConfigs of one name may lead to one server", pgDatabase, both(mrFields{spec: ownConfig})},
		{Unknown, "two Objects may have observed one Namespace", kubeObject, observed(ownConfig, "a", "a")},
		{Unknown, "so may a namespaced and a cluster-scoped one", pgDatabase, specs(ownConfig, "")},
		{Unknown, "so may those of the two scopes of MRs", s3Bucket, pair{{kind: legacyBucket}, {}}},
		{Unknown, "the default project may be the chosen one", gcpDatabase, project(`"f:project": {}`)},
		{Unknown, "a user may have chosen the project", gcpDatabase, parameters("project: p", "")},
		{Unknown, "two objects may manage one server", gcpDatabase, parameters("instance: x, instanceRef: {name: x}", "instanceRef: {name: x}")},
		{Unknown, "a selector is not resolved", gcpDatabase, parameters("instance: x, instanceRef: {name: x}, instanceSelector: {}", "instanceSelector: {}")},
		{Unknown, "no selector is resolved", gcpDatabase, parameters("instanceSelector: {}", "instanceSelector: {}")},
		{Unknown, "a path may stand for the name", gcpDatabase, parameters("instance: x", "instance: projects/p/instances/x")},
		{Unknown, "an import may report the ID in another form", gcpDatabase, ids("x/shop", "projects/p/instances/x/shop")},
		{Unknown, "two fields may name one parent", eventHub, parameters("namespaceName: a", "namespaceId: /b")},
		{Unknown, "none of the known parents is set", eventHub, parameters("futureParent: a", "futureParent: b")},
		{Unknown, "the provider patches the namespace", kubeObject, both(mrFields{parameters: platformVolume, spec: "references: [{toFieldPath: metadata.namespace}]"})},
		{Unknown, "any string may be a parent", unknownKind, parameters("host: a", "host: b")},
		{Unknown, "any selector may choose a parent", unknownKind, parameters("hostSelector: {}", "hostSelector: {}")},
		{Unknown, "the arguments may select another state", workspace, parameters("initArgs: [-backend-config=key=a]", "initArgs: [-backend-config=key=b]")},

		{Different, "the external names differ", s3Bucket, pair{{}, {metadata: "annotations: {crossplane.io/external-name: blog}"}}},
		{Different, "one has no address yet", kmsKey, pair{{}, {metadata: "annotations: {}"}}},
		{Different, "the kinds differ", s3Bucket, pair{{}, {kind: s3Bucket + "Policy"}}},
		{Different, "the IDs differ", s3Bucket, ids("a", "b")},
		{Different, "the names of the ProviderConfigs differ", pgDatabase, specs("providerConfigRef: {name: a}", "providerConfigRef: {name: b}")},
		{Different, "two Objects are in different clusters", kubeObject, observed(ownConfig, "a", "b")},
		{Different, "the regions differ", rdsCluster, parameters("region: a", "region: b")},
		{Different, "one difference outweighs a doubt", rdsCluster, pair{{parameters: "region: a", spec: ownConfig}, {parameters: "region: b", spec: ownConfig}}},
		{Different, "the servers differ", azureDatabase, parameters("serverId: /a", "serverId: /b")},
		{Different, "the initial servers differ", gcpDatabase, specs("initProvider: {instance: x}", "initProvider: {instance: z}")},
		{Different, "the common parents count for every kind", unknownKind, parameters("serverId: a", "serverId: b")},
		{Different, "the storage accounts differ", "storage.azure.m.upbound.io/v1beta1 Container", parameters("storageAccountName: a", "storageAccountName: b")},
		{Different, "the containers differ", "storage.azure.m.upbound.io/v1beta1 Blob", parameters("storageContainerId: /a", "storageContainerId: /b")},
		{Different, "the namespaces differ", eventHub, parameters("namespaceId: /a", "namespaceId: /b")},
		{Different, "the databases differ", "postgresql.sql.m.crossplane.io/v1alpha1 Schema", parameters("database: a", "database: b")},
		{Different, "each Release is in its own namespace", helmRelease, pair{}},
		{Different, "each volume is in its Object's namespace", kubeObject, both(mrFields{parameters: dataVolume})},
	} {
		var addresses [2]*Address
		for i, f := range tc.pair {
			f.kind, f.metadata = cmp.Or(f.kind, tc.kind), cmp.Or(f.metadata, namedShop)
			addresses[i] = AddressOf(f.in(t, "ab"[i:i+1]))
		}
		a, b := addresses[0], addresses[1]
		if a.Compare(b) != tc.want || b.Compare(a) != tc.want {
			t.Errorf("%s: got %d and %d, want %d, because %s", tc.kind, a.Compare(b), b.Compare(a), tc.want, tc.reason)
		}
		if tc.want != Different && a.Name() != b.Name() || tc.want == Same && !haveCommonKey(a.Keys(Owners), b.Keys(Owners)) {
			t.Errorf("%s: no index finds the pair, although %s", tc.kind, tc.reason)
		}
	}
}

func TestManagersAndTheirCircles(t *testing.T) {
	t.Parallel()
	const (
		composed = "finalizers: [f], annotations: {crossplane.io/external-name: shop, crossplane.io/composition-resource-name: db"
		imported = composed + "}"
		ready    = "conditions: [{type: Ready, status: 'True', reason: Available}]"
		creating = "conditions: [{type: Ready, status: 'False', reason: Creating}]"
		deleting = namedShop + ", deletionTimestamp: '2020-01-01T00:00:00Z'"
	)
	for name, tc := range map[string]struct {
		mr   mrFields
		want string
	}{
		"a new MR":               {mrFields{}, "presumed owners namesakes"},
		"awaits a cloud's ID":    {mrFields{kind: kmsKey, status: "conditions: [{type: Synced, status: 'True'}]"}, ""},
		"only observes":          {mrFields{metadata: imported, spec: "managementPolicies: [Observe]", status: ready}, ""},
		"is being destroyed":     {mrFields{metadata: deleting}, "owners namesakes"},
		"is being orphaned":      {mrFields{metadata: deleting, spec: orphanPolicies}, ""},
		"is about to create":     {mrFields{metadata: composed + ", crossplane.io/external-create-pending: t}"}, "owners namesakes"},
		"is creating":            {mrFields{metadata: composed + ", crossplane.io/external-create-pending: t}", status: creating}, "owners namesakes"},
		"has created":            {mrFields{metadata: composed + ", crossplane.io/external-create-succeeded: t}", status: ready}, "owners namesakes"},
		"has only failed":        {mrFields{metadata: composed + ", crossplane.io/external-create-failed: t}", status: creating}, ""},
		"found after a failure":  {mrFields{metadata: composed + ", crossplane.io/external-create-failed: t}", status: ready}, "found owners namesakes importers"},
		"found, without status":  {mrFields{metadata: imported}, "found owners namesakes"},
		"found":                  {mrFields{metadata: imported, status: ready}, "found owners namesakes importers"},
		"found, and has a label": {mrFields{metadata: imported + ", labels: {crosswatch.io/kept-for: uid}", status: ready}, "found owners namesakes"},
		"found, and orphans":     {mrFields{metadata: imported, spec: orphanPolicies, status: ready}, "found owners namesakes"},
		"owns a Namespace":       {mrFields{kind: kubeObject, parameters: commonNamespace}, "owners namesakes"},
		"joins a Namespace":      {mrFields{kind: kubeObject, parameters: commonNamespace, spec: orphanPolicies}, "joiners namesakes"},
		"joins a ResourceGroup":  {mrFields{kind: resourceGroup, metadata: namedShop, spec: "managementPolicies: [Observe, Create]"}, "joiners namesakes"},
		"a volume has data":      {mrFields{kind: kubeObject, parameters: platformVolume, spec: orphanPolicies}, "owners namesakes"},
	} {
		tc.mr.kind = cmp.Or(tc.mr.kind, s3Bucket)
		mr := tc.mr.in(t, "a")
		m := ManagerOf(mr)
		var got []string
		if m.Presumed {
			got = append(got, "presumed")
		}
		if m.Found {
			got = append(got, "found")
		}
		for _, circle := range []Circle{Owners, Joiners, Namesakes, Importers} {
			if haveCommonKey(IndexKeys(mr), m.Keys(circle)) {
				got = append(got, string(circle))
			}
		}
		if strings.Join(got, " ") != tc.want {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}

// A search of the Owners must not compare the databases of all teams.
func TestTeamsWithTheirOwnServersAreNoCommonOwners(t *testing.T) {
	t.Parallel()
	for name, mr := range map[string]func(team string) mrFields{
		"ProviderConfigs": func(string) mrFields { return mrFields{kind: pgDatabase, spec: ownConfig} },
		"instances":       func(team string) mrFields { return mrFields{kind: gcpDatabase, parameters: "instance: " + team} },
		"projects": func(team string) mrFields {
			return mrFields{kind: gcpDatabase, parameters: "instance: main, project: " + team}
		},
		"unknown parents": func(team string) mrFields { return mrFields{kind: unknownKind, parameters: "clusterId: " + team} },
		"Helm namespaces": func(string) mrFields { return mrFields{kind: helmRelease} },
	} {
		if haveCommonKey(ManagerOf(mr("a").in(t, "a")).Keys(Owners), IndexKeys(mr("b").in(t, "b"))) {
			t.Errorf("%s: the search finds the other team's resource", name)
		}
	}
}

func TestObjectsOfOtherClustersAreNoNamesakes(t *testing.T) {
	t.Parallel()
	for uids, want := range map[[2]string]bool{{"a", "b"}: false, {"a", "a"}: true, {"a", ""}: true, {"", "a"}: true, {"", ""}: true} {
		own := ManagerOf(observingUID(ownConfig, uids[0]).in(t, "a"))
		if got := haveCommonKey(own.Keys(Namesakes), IndexKeys(observingUID(ownConfig, uids[1]).in(t, "b"))); got != want {
			t.Errorf("with the UIDs %q, the search finds the other Object: %t", uids, got)
		}
	}
}
