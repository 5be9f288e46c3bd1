// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package scenarios

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

// realKind installs a namespaced kind of a public provider, such as "rds.aws.m.upbound.io/Cluster". No controller
// serves it. It returns a function for MRs of the kind, which have the spec in YAML.
func realKind(env holdtest.Access, name string) func(external, spec string) map[string]any {
	group, kind, _ := strings.Cut(name, "/")
	gvk := schema.GroupVersionKind{Group: group, Version: "v1beta1", Kind: kind}
	buckettest.InstallKind(env.Env, gvk)
	return func(external, spec string) map[string]any {
		mr := env.Object(gvk, "")
		mr.Object["spec"] = env.ParseYAML("%s", spec)
		// The ProviderConfig tells the resources of two tests apart.
		env.Must(unstructured.SetNestedStringMap(mr.Object, map[string]string{"kind": "ClusterProviderConfig", "name": env.Namespace}, "spec", "providerConfigRef"))
		if external != "" {
			mr.SetAnnotations(map[string]string{v1.AnnotationExternalName: external})
		}
		return mr.Object
	}
}

// startWith creates an XR whose only resource is the MR, which gets the XR's name.
func startWith(env holdtest.Access, name string, mr map[string]any) (x, composed *unstructured.Unstructured) {
	composed = &unstructured.Unstructured{Object: mr}
	composed.SetName(name)
	x = env.Composite(name, map[string]any{"main": composed.DeepCopy().Object})
	env.Create(x)
	return x, composed
}

func TestOnlyTheFieldsThatIdentifyAResourceTellTwoApart(t *testing.T) {
	label.Mark(t, label.Long)
	for _, c := range []struct {
		kind, field, first, second string
		isRefused                  bool
	}{
		{"rds.aws.m.upbound.io/Cluster", "databaseName", "a", "b", true},
		{"dbforpostgresql.azure.m.upbound.io/FlexibleServer", "location", "north", "south", true},
		{"sql.gcp.m.upbound.io/DatabaseInstance", "region", "north", "south", true},
		{"eventhub.azure.m.upbound.io/EventHub", "namespaceId", "/a", "/b", false},
		{"eventhub.azure.m.upbound.io/EventHub", "futureParent", "/a", "/b", false},
		{"tf.m.upbound.io/Workspace", "initArgs", "[-backend-config=key=a]", "[-backend-config=key=b]", false},
	} {
		t.Run(c.field, func(t *testing.T) {
			framework.ExclusiveScenario(t, func(t *testing.T) {
				env := holdtest.NewAccess(t, framework.AppKind)
				mr := realKind(env, c.kind)
				with := func(value string) map[string]any {
					return mr("main", fmt.Sprintf("forProvider: {%s: %s}", c.field, value))
				}
				first, composed := startWith(env, "first", with(c.first))
				env.WaitSynced(first)
				second, _ := startWith(env, "second", with(c.second))
				if !c.isRefused {
					env.WaitSynced(second)
					return
				}
				env.WaitSyncError(second, managedElsewhere)

				t.Log("The pipeline still cannot change the field.")
				env.Must(unstructured.SetNestedField(composed.Object, c.second, "spec", "forProvider", c.field))
				env.Desire(first, map[string]any{"main": composed.Object})
				env.WaitSyncError(first, c.field)
			})
		})
	}
}

func TestXRsMakeSureOfAContainerThatAnotherOwns(t *testing.T) {
	label.Mark(t, label.Long)
	const joins = "[Observe, Create]"
	for kind, parameters := range map[string]string{
		"kubernetes.m.crossplane.io/Object": "manifest: {apiVersion: v1, kind: Namespace, metadata: {name: common}}",
		"azure.m.upbound.io/ResourceGroup":  "location: north",
	} {
		for _, order := range [][]string{{"owner", "a", "b"}, {"a", "b", "owner"}} {
			t.Run(fmt.Sprint(kind, order), func(t *testing.T) {
				framework.ExclusiveScenario(t, func(t *testing.T) {
					env := holdtest.NewAccess(t, framework.AppKind)
					mr := realKind(env, kind)
					roots, composed := map[string]*unstructured.Unstructured{}, map[string]*unstructured.Unstructured{}
					for _, name := range order {
						policies := map[bool]string{true: "['*']", false: joins}[name == "owner"]
						roots[name], composed[name] = startWith(env, name, mr("common", fmt.Sprintf("{managementPolicies: %s, forProvider: {%s}}", policies, parameters)))
						env.WaitSynced(roots[name])
					}
					second, _ := startWith(env, "second-owner", mr("common", "forProvider: {"+parameters+"}"))
					env.WaitSyncError(second, managedElsewhere)
					env.Delete(second)

					owned := env.Get(composed["owner"])
					waitKept(env, owned)
					env.MergePatch(owned, `{"metadata":{"finalizers":["example.org/provider"]}}`)
					env.Must(env.DeleteConfirmed(roots["owner"]))
					env.Eventually("the deletion of the owner's resource", env.Deleting(owned))
					env.ExpectField(owned, []any{"Observe"}, "spec", "managementPolicies")
					env.MergePatch(owned, `{"metadata":{"finalizers":null}}`)
					env.ExpectField(composed["a"], nil, "metadata", "labels", xr.LabelKeptFor)
				})
			})
		}
	}
}

func TestBucketIsNoContainer(t *testing.T) {
	framework.Scenario(t, func(t *testing.T) {
		a := holdtest.NewAccess(t, framework.AppKind)
		b := a.Neighbor()
		a.Start(map[string]any{"db": a.ManagedWith("db", "managementPolicies: [Observe, Create]")}, "db")
		second := b.Root(map[string]any{"db": b.ManagedWith("db", "managementPolicies: [Observe, Create]")})
		b.Create(second)
		b.WaitSyncError(second, managedElsewhere)
	})
}

func TestExternalNameThatNoProviderReadsCanChange(t *testing.T) {
	label.Mark(t, label.Long)
	for kind, parameters := range map[string]string{
		"kubernetes.m.crossplane.io/Object":                "manifest: {apiVersion: v1, kind: Namespace, metadata: {name: common}}",
		"postgresql.sql.m.crossplane.io/Grant":             "role: app",
		"postgresql.sql.m.crossplane.io/Extension":         "extension: citext",
		"postgresql.sql.m.crossplane.io/DefaultPrivileges": "role: app",
	} {
		t.Run(kind, func(t *testing.T) {
			framework.ExclusiveScenario(t, func(t *testing.T) {
				env := holdtest.NewAccess(t, framework.AppKind)
				x, composed := startWith(env, "shop", realKind(env, kind)("", "forProvider: {"+parameters+"}"))
				env.WaitSynced(x)
				env.MergePatch(composed.DeepCopy(), `{"metadata":{"annotations":{%q:"shop"}}}`, v1.AnnotationExternalName) // the provider's default
				composed.SetAnnotations(map[string]string{v1.AnnotationExternalName: "chosen"})
				env.Desire(x, map[string]any{"main": composed.Object})
				env.Eventually("the new name", env.HasField(composed, "chosen", "metadata", "annotations", v1.AnnotationExternalName))
				env.Settle()
				env.WaitSynced(x)
				if notes := warningsAbout(env, x, "external"); len(notes) > 0 {
					t.Errorf("the XR has the warnings %q", notes)
				}
			})
		})
	}
}

func TestNamesakeOnAnotherServerWaitsForNoSecret(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		parameters string
		// greenServer is the external name of the server that green refers to. Blue's has its color.
		greenServer string
	}{
		"region":                  {"region: $color", "green"},
		"parent":                  {"serverId: $color", "green"},
		"reference":               {"serverIdRef: {name: $color-server}", "green"},
		"selector":                {"serverIdSelector: {matchLabels: {color: $color}}", "green"},
		"reference to one server": {"serverIdRef: {name: $color-server}", "blue"},
	} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := holdtest.NewAccess(t, framework.AppKind)
				stack := func(color, external string) map[string]any {
					server := env.Provider.Object(buckettest.CacheKind, color+"-server", external, nil)
					server.SetLabels(map[string]string{"color": color})
					spec := strings.ReplaceAll("{writeConnectionSecretToRef: {name: $color}, forProvider: {"+c.parameters+"}}", "$color", color)
					return map[string]any{color: env.ManagedWith("db", spec), server.GetName(): server.Object}
				}
				x := env.Start(stack("blue", "blue"), "db")
				env.Secrets("blue")
				if name == "selector" { // A real provider stores its choice.
					env.MergePatch(env.Managed("blue"), `{"spec":{"forProvider":{"serverId":"blue","serverIdRef":{"name":"blue-server"}}}}`)
					env.Settle()
				}
				env.Desire(x, stack("green", c.greenServer))
				if c.greenServer == "blue" {
					env.WaitSyncError(x, "waiting for Secret")
					return
				}
				env.Managed("green")
				env.WaitSynced(x)
			})
		})
	}
}

func TestLoginThatIsRemovedFromOneOfTwoServersIsDeleted(t *testing.T) {
	t.Parallel()
	for name, spec := range map[string]string{
		"ProviderConfigs": "{providerConfigRef: {name: %s}, forProvider: {bucket: db}}",
		"parents":         "forProvider: {instance: %s, bucket: db}",
	} {
		t.Run(name, func(t *testing.T) {
			framework.Scenario(t, func(t *testing.T) {
				env := holdtest.NewAccess(t, framework.AppKind)
				env.Provider.KeyBy(func(external string, settings map[string]string) string { return external + settings["instance"] })
				for _, config := range []string{"default", "a", "b"} {
					env.Provider.AccountOf(config).Create("db", nil)
				}
				on := func(server string) map[string]any {
					return env.Provider.Manifest(buckettest.LoginKind, "", "app", env.ParseYAML(spec, server))
				}
				exists := func(server string) bool {
					return env.Provider.LoginExists("app"+server) || env.Provider.AccountOf(server).LoginExists("app")
				}
				x := env.Start(map[string]any{"a": on("a"), "b": on("b")})
				env.Eventually("both logins", func() (bool, string) { return exists("a") && exists("b"), "not both" })
				env.Desire(x, map[string]any{"a": on("a")})
				env.WaitManaged(1)
				if !exists("a") || exists("b") {
					t.Errorf("the login exists on a: %t, and on b: %t", exists("a"), exists("b"))
				}
			})
		})
	}
}
