// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"maps"
	"reflect"
	"testing"
)

func TestIsManaged(t *testing.T) {
	t.Parallel()
	for want, specs := range map[bool][]string{
		true:  {"forProvider: {}", "providerConfigRef: {}, deletionPolicy: Delete", "providerConfigRef: {}, managementPolicies: []"},
		false: {"", "deletionPolicy: Orphan", "providerConfigRef: {}", "forProvider: {}, crossplane: {}", "forProvider: {}, compositionRef: {}"},
	} {
		for _, spec := range specs {
			if got := IsManaged(object(t, "spec: {"+spec+"}")); got != want {
				t.Errorf("%s: got %t, want %t", spec, got, want)
			}
		}
	}
}

func TestOrphaning(t *testing.T) {
	t.Parallel()
	const (
		namespaced = namespacedBucket + ", metadata: {namespace: a}"
		orphan     = "deletionPolicy: Orphan, "
		destroy    = "deletionPolicy: Delete, "
		all        = `managementPolicies: ["*"]`
		observe    = "managementPolicies: [Observe]"
	)
	for _, tc := range []struct {
		kind, spec string
		orphans    bool
		patch      string
	}{
		{bucket, "", false, ""},
		{bucket, destroy, false, orphan},
		{bucket, orphan, true, orphan},
		{bucket, destroy + all, false, orphan + all},
		{bucket, orphan + all, true, orphan + all},
		{bucket, destroy + observe, true, orphan + observe},
		{bucket, orphan + "managementPolicies: [Observe, Create, Update, Delete]", false, orphan + all},
		{bucket, orphan + "managementPolicies: [Observe, Delete]", false, orphan + observe},
		{bucket, destroy + "managementPolicies: []", false, orphan + observe},
		{bucket, orphan + "managementPolicies: []", true, orphan + observe},
		{bucket, orphan + "resourceRefs: []", false, ""},
		{namespaced, all, false, observe},
		{namespaced, orphan + all, false, observe},
		{namespaced, "managementPolicies: []", false, observe},
		{namespaced, "managementPolicies: [Observe, Create, Update]", true, observe},
		{oldWrapper, orphan + "managementPolicy: ObserveDelete", false, orphan + "managementPolicy: Observe"},
		{oldWrapper, orphan, false, orphan + "managementPolicy: Observe"},
	} {
		obj := object(t, tc.kind+", spec: {forProvider: {}, "+tc.spec+"}")
		if got := Orphans(obj); got != tc.orphans {
			t.Errorf("%+v: Orphans is %t", tc, got)
		}
		patch, ok := OrphanSpec(obj)
		if ok != (tc.patch != "") || (ok && !reflect.DeepEqual(patch, object(t, tc.patch).Object)) {
			t.Errorf("%+v: OrphanSpec is %v, %t", tc, patch, ok)
		}
		maps.Copy(obj.Object["spec"].(map[string]any), patch)
		if got := Orphans(obj); got != ok {
			t.Errorf("%+v: Orphans is %t after the patch", tc, got)
		}
	}
}

func TestMayChangeAddress(t *testing.T) {
	t.Parallel()
	const (
		manages  = "managementPolicies: ['*']"
		observes = "managementPolicies: [Observe]"
		failed   = "crossplane.io/external-create-failed: a, "
		created  = "crossplane.io/external-create-succeeded: a, "
		creating = "conditions: [{type: Ready, status: 'False', reason: Creating}]"
		async    = "conditions: [{type: Ready, status: 'False', reason: Creating}, {type: LastAsyncOperation, status: 'False', reason: AsyncCreateFailure}]"
	)
	for name, tc := range map[string]struct {
		stored, desired, annotations, status string
		want                                 bool
	}{
		"observer":                       {observes, observes, "", "", true},
		"observer that starts to manage": {observes, "", "", "", false},
		"manager that starts to observe": {manages, observes, "", "", false},
		"paused by its policies":         {"managementPolicies: []", "managementPolicies: []", "", "", false},
		"creation in progress":           {manages, manages, "", creating, false},
		"failed creation":                {manages, manages, failed, creating, true},
		"failed asynchronous creation":   {manages, manages, created, async, true},
		"failed second creation":         {manages, manages, failed + created, creating, false},
		"observed before a failure":      {manages, manages, created, async + ", atProvider: {id: a}", false},
		"imported and unavailable":       {manages, manages, failed, "conditions: [{type: Ready, status: 'False', reason: Unavailable}]", false},
		"unresolved reference":           {manages, manages, "", "conditions: [{type: Synced, status: 'False', reason: ReconcileError}]", true},
		"restored without its status":    {manages, manages, failed, "", false},
	} {
		stored := object(t, bucket+", metadata: {annotations: {"+tc.annotations+"}}, spec: {"+tc.stored+"}, status: {"+tc.status+"}")
		if got := MayChangeAddress(stored, object(t, bucket+", metadata: {annotations: {crossplane.io/external-name: b}}, spec: {"+tc.desired+"}")); got != tc.want {
			t.Errorf("%s: got %t, want %t", name, got, tc.want)
		}
	}
	observer := object(t, bucket+", spec: {"+observes+"}")
	if MayLoseName(observer) {
		t.Error("an observer may lose its name")
	}
	unreachable := object(t, bucket+", metadata: {finalizers: [a]}, spec: {"+manages+"}, status: {conditions: [{type: Synced, status: 'False', reason: ReconcileError}]}")
	if MayChangeAddress(unreachable, unreachable) {
		t.Error("a restored resource whose provider cannot connect may be renamed")
	}
}

func TestOnlyTheProviderConfigOfAnUntouchedResourceMayBeCorrected(t *testing.T) {
	t.Parallel()
	for fields, untouched := range map[string]bool{
		"metadata: {annotations: {crossplane.io/external-name: a}}": true,
		"status: {}":                  true,
		"metadata: {finalizers: [a]}": false,
		"status: {atProvider: {}}":    false,
		"status: {conditions: [{type: Synced, status: 'False', reason: ReconcilePaused}]}": false,
		"metadata: {annotations: {crossplane.io/external-create-pending: a}}":              false,
		"metadata: {annotations: {crossplane.io/external-create-succeeded: a}}":            false,
		"metadata: {annotations: {crossplane.io/external-create-failed: a}}":               false,
	} {
		stored := object(t, bucket+", spec: {forProvider: {}, managementPolicies: ['*']}, "+fields)
		for _, part := range PartsOf(stored) {
			want := untouched && (part.Name == "ProviderConfig" || part.Name == "ProviderConfig kind")
			if got := part.MayCorrect(stored); got != want {
				t.Errorf("%s: got %t for the %s, want %t", fields, got, part.Name, want)
			}
		}
		if MayChangeAddress(stored, stored) || MayLoseName(stored) {
			t.Errorf("%s: the rest of the address may change", fields)
		}
	}
}

func TestConnectionSecret(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ metadata, ref, want string }{
		{"", "namespace: a, name: s", "a/s"},
		{"namespace: b", "name: s", "b/s"},
		{"namespace: b", "namespace: a, name: s", "b/s"},
		{"namespace: b", "", "/"},
		{"", "name: s", "/"},
	} {
		got, ok := ConnectionSecret(object(t, "metadata: {"+tc.metadata+"}, spec: {writeConnectionSecretToRef: {"+tc.ref+"}}"))
		if got.String() != tc.want || ok != (tc.want != "/") {
			t.Errorf("%+v: got %s, %t", tc, got, ok)
		}
	}
}
