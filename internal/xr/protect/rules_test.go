// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package protect

import (
	"regexp"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
)

const (
	bucket           = "apiVersion: s3.aws.upbound.io/v1beta1, kind: Bucket"
	namespacedBucket = "apiVersion: s3.aws.m.upbound.io/v1beta2, kind: Bucket"
	wrapper          = "apiVersion: kubernetes.crossplane.io/v1alpha2, kind: Object"
	oldWrapper       = "apiVersion: kubernetes.crossplane.io/v1alpha1, kind: Object"
	namespacedObject = "apiVersion: kubernetes.m.crossplane.io/v1alpha1, kind: Object"
	volume           = "apiVersion: v1, kind: PersistentVolumeClaim"
	secret           = "apiVersion: v1, kind: Secret"
)

// decode parses the fields of a YAML flow mapping.
func decode[T any](t *testing.T, fields string) T {
	t.Helper()
	var out T
	if err := yaml.UnmarshalStrict([]byte("{"+fields+"}"), &out); err != nil {
		t.Fatal(err)
	}
	return out
}

func object(t *testing.T, fields string) *unstructured.Unstructured {
	t.Helper()
	return &unstructured.Unstructured{Object: decode[map[string]any](t, fields)}
}

func wrap(outer, inner string) string {
	return outer + ", spec: {forProvider: {manifest: {" + inner + "}}}"
}

func rulesOf(t *testing.T, policies ...string) *Rules {
	t.Helper()
	var all []v1alpha1.ProtectionPolicy
	for _, policy := range policies {
		all = append(all, decode[v1alpha1.ProtectionPolicy](t, policy))
	}
	return NewRules(all)
}

func TestBuiltInListIsWellFormed(t *testing.T) {
	t.Parallel()
	format := regexp.MustCompile(`^(\*|[a-z0-9.-]+):( \+?[A-Za-z0-9]+)+\n$`)
	entries := 0
	for line := range strings.Lines(kindsFile) {
		if line == "\n" || line[0] == '#' {
			continue
		}
		if !format.MatchString(line) || strings.Contains(line, ".m.") {
			t.Errorf("malformed line %q", line)
		}
		entries += strings.Count(line, " ")
	}
	if got := len(builtinKinds()); got != entries {
		t.Errorf("got %d kinds from %d entries, want no duplicates", got, entries)
	}
}

func TestBuiltInClasses(t *testing.T) {
	t.Parallel()
	for want, objects := range map[Class][]string{
		Protected: {
			bucket, namespacedBucket, volume,
			bucket + ", spec: {forProvider: {}, deletionPolicy: Orphan}",
			"apiVersion: azure.m.upbound.io/v1beta1, kind: ResourceGroup",
			"apiVersion: postgresql.sql.m.crossplane.io/v1alpha1, kind: Database",
			wrap(wrapper, volume), wrap(namespacedObject, volume), wrap(wrapper, wrap(wrapper, bucket)),
		},
		Companion: {secret, bucket + "PublicAccessBlock", wrap(wrapper, secret), "apiVersion: example.org/v1, kind: ProviderConfig"},
		Unprotected: {
			bucket + "Policy", wrapper, wrap(wrapper, "apiVersion: apps/v1, kind: Deployment"),
			wrap("apiVersion: example.org/v1, kind: Object", volume),
			"apiVersion: storage.example.org/v1, kind: Bucket",
			"apiVersion: postgresql.sql.crossplane.io/v1alpha1, kind: Grant",
		},
	} {
		for _, fields := range objects {
			for _, rules := range []*Rules{nil, NewRules(nil)} {
				if got := rules.Classify(Subject{Object: object(t, fields)}); got != want {
					t.Errorf("%s: got class %d, want %d", fields, got, want)
				}
			}
		}
	}
}

// The subjects are companions, so that both lists change their class.
func TestRulesSelectResources(t *testing.T) {
	t.Parallel()
	const labeled = ", metadata: {labels: {env: prod}}"
	for _, tc := range []struct {
		rule, object string
		matches      bool
	}{
		{`kinds: [{group: "*", kind: "*"}]`, secret, true},
		{`kinds: [{group: "", kind: Pod}, {group: "", kind: Secret}]`, secret, true},
		{`kinds: [{group: "", kind: Sec}]`, secret, false},
		{`kinds: [{group: "", kind: "*"}]`, bucket + "Versioning", false},
		{`kinds: [{group: "*.aws.*", kind: "Bucket*"}]`, namespacedBucket + "Versioning", true},
		{`kinds: [{group: "", kind: Secret}]`, wrap(wrapper, secret), true},
		{`kinds: [{group: "kubernetes.*", kind: Object}]`, wrap(wrapper, secret), true},
		{`selector: {matchLabels: {env: prod}}`, secret + labeled, true},
		{`selector: {matchLabels: {env: prod}}`, secret, false},
		{`selector: {matchLabels: {env: prod}}`, wrap(wrapper, secret+labeled), true},
		{`selector: {matchExpressions: [{key: env, operator: DoesNotExist}]}`, wrap(wrapper+labeled, secret), false},
		{`composition: app, resourceName: "db*[0]"`, secret, true},
		{`composition: app, resourceName: db`, secret, false},
		{`composition: "app*p"`, secret, false},
		{`composition: "a*x*p"`, secret, false},
		{`managedResources: true`, wrap(wrapper, secret), true},
		{`managedResources: true`, secret, false},
		{`selector: {}`, secret, false},
		{``, secret, false},
	} {
		for list, want := range map[string]Class{"protect": Protected, "exempt": Exempt} {
			if !tc.matches {
				want = Companion
			}
			rules := rulesOf(t, "spec: {"+list+": [{"+tc.rule+"}]}")
			if got := rules.Classify(Subject{object(t, tc.object), "app", "db/users[0]"}); got != want {
				t.Errorf("%s {%s} on %s: got class %d, want %d", list, tc.rule, tc.object, got, want)
			}
		}
	}
}

func TestPoliciesFailSafe(t *testing.T) {
	t.Parallel()
	const (
		exempt   = "spec: {exempt: [{resourceName: db}]}"
		protect  = "spec: {protect: [{resourceName: db}]}"
		deleting = `metadata: {deletionTimestamp: "2026-01-01T00:00:00Z"}, `
		invalid  = "selector: {matchExpressions: [{key: a, operator: Is}]}"
	)
	for _, tc := range []struct {
		name     string
		policies []string
		want     Class
	}{
		{"adding wins", []string{exempt, protect, exempt}, Protected},
		{"a deleting policy exempts nothing", []string{deleting + exempt}, Companion},
		{"a deleting policy protects", []string{deleting + protect}, Protected},
		{"an invalid policy exempts nothing", []string{"spec: {protect: [{}], exempt: [{resourceName: db}]}"}, Companion},
		{"other policies still exempt", []string{"spec: {protect: [{}]}", exempt}, Exempt},
		{"an invalid selector protects", []string{"spec: {protect: [{" + invalid + "}]}"}, Protected},
		{"other fields limit an invalid selector", []string{"spec: {protect: [{resourceName: web, " + invalid + "}]}"}, Companion},
		{"an unknown Composition is protected", []string{"spec: {protect: [{composition: app}]}"}, Protected},
		{"an unknown Composition is not exempt", []string{"spec: {exempt: [{composition: app}]}"}, Companion},
	} {
		if got := rulesOf(t, tc.policies...).Classify(Subject{Object: object(t, secret), ResourceName: "db"}); got != tc.want {
			t.Errorf("%s: got class %d, want %d", tc.name, got, tc.want)
		}
	}
}

func TestValidateNamesTheField(t *testing.T) {
	t.Parallel()
	for _, tc := range [][2]string{
		{"", "spec"},
		{"protect: [{composition: a}, {}]", "spec.protect[1]"},
		{"exempt: [{composition: a, selector: {}}]", "spec.exempt[0].selector"},
		{"exempt: [{kinds: [{group: a}]}]", "spec.exempt[0].kinds[0].kind"},
		{"exempt: [{selector: {matchExpressions: [{key: a, operator: In}]}}]", "spec.exempt[0].selector.matchExpressions[0].values"},
	} {
		if errs := Validate(decode[*v1alpha1.ProtectionPolicySpec](t, tc[0])); len(errs) != 1 || errs[0].Field != tc[1] {
			t.Errorf("%s: got %v, want one error for %s", tc[0], errs, tc[1])
		}
	}
}
