// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/readlimit"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// teardownFacts prints what a teardown and the labels of Secrets derive from an object.
func teardownFacts(obj *unstructured.Unstructured) string {
	secret, isSecret := protection.SecretOf(obj)
	orphanSpec, _ := protection.OrphanSpec(obj)
	return fmt.Sprintln(obj.GetName(), protection.NamedSecrets(obj), secret, isSecret, orphanSpec, protection.IsManaged(obj), protection.Orphans(obj),
		protection.IsObserver(obj), protection.IsKept(obj), protection.KeepPatch(obj), xr.New(obj, false).EffectiveDeletionPolicy())
}

func TestOutlineIsSmallAndDecidesATeardownLikeItsObject(t *testing.T) {
	for name, manifest := range map[string]string{
		"Secret": `{apiVersion: v1, kind: Secret, metadata: {name: s, namespace: a, labels: {$KEPT: uid}, annotations: {note: $LONG}}, data: {a: $LONG}}`,
		"OrphaningMR": `{apiVersion: rds.aws.m.upbound.io/v1, kind: Instance, metadata: {name: db, namespace: a}, status: {atProvider: {a: $LONG}},
			spec: {managementPolicies: [Observe, Create], writeConnectionSecretToRef: {name: out},
			forProvider: {policy: $LONG, users: [{passwordSecretRef: {name: in, key: k}}], vpcRef: {name: vpc}}}}`,
		"LegacyMRWithoutForProvider": `{apiVersion: sql.crossplane.io/v1, kind: Database, metadata: {name: db, managedFields: [{manager: $LONG}]},
			spec: {deletionPolicy: Orphan, providerConfigRef: {name: default}, writeConnectionSecretToRef: {namespace: a, name: out}}}`,
		"ObjectWithASecret": `{apiVersion: kubernetes.m.crossplane.io/v1alpha1, kind: Object, metadata: {name: o, namespace: a, labels: {$KEPT: uid}},
			spec: {managementPolicies: ["*"], forProvider: {manifest: {apiVersion: v1, kind: Secret, metadata: {name: s}, data: {a: $LONG}}}}}`,
		"NestedXR": `{apiVersion: example.org/v1, kind: App, metadata: {name: x, namespace: a, finalizers: [composite.apiextensions.crossplane.io]},
			spec: {crossplane: {}, forProvider: {a: $LONG, keySecretRef: {name: s}}}, status: {crossplane: {deletionPolicy: Pipeline}}}`,
	} {
		t.Run(name, func(t *testing.T) {
			obj := &unstructured.Unstructured{}
			text := strings.NewReplacer("$LONG", strings.Repeat("x", 100<<10), "$KEPT", xr.LabelKeptFor, "\t", " ").Replace(manifest)
			if err := yaml.Unmarshal([]byte(text), &obj.Object); err != nil {
				t.Fatal(err)
			}
			want := teardownFacts(obj)
			short := outline(obj)
			if got := teardownFacts(short); got != want {
				t.Errorf("got  %swant %s", got, want)
			}
			if size := readlimit.DecodedSize(short.Object); size > 5<<10 {
				t.Errorf("the outline takes %d bytes", size)
			}
		})
	}
}
