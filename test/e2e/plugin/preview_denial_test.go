// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package plugin

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	watchv1alpha1 "github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/app"
	"github.com/crosswatch-io/crosswatch/internal/plugin/cli"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
	"github.com/crosswatch-io/crosswatch/webhooks"
)

// This test is not parallel, because it restarts the operator with webhooks.
func TestDiffPredictsTheDenialsOfAdmission(t *testing.T) {
	label.Mark(t, label.Safety)
	serveWebhooks(framework.New(t))
	env := newPreviewEnv(t, "Vault", func(xrd *v1.CompositeResourceDefinition) {
		xrd.Spec.Scope = new(v1.ScopeLegacyCluster)
		xrd.Spec.ClaimNames = &extv1.CustomResourceDefinitionNames{Kind: "VaultClaim", Plural: "vaultclaims"}
	})
	env.Create(&unstructured.Unstructured{Object: env.ParseYAML(`{apiVersion: crosswatch.io/v1alpha1, kind: ProtectionPolicy, metadata: {name: %s},
  spec: {protect: [{namespaces: [%[1]s]}]}}`, env.Namespace)})
	claim := env.Object(env.kind.GroupVersion().WithKind("VaultClaim"), "keys")
	claim.Object["spec"] = map[string]any{"flagship": "a"}
	env.WaitCondition(framework.XRD("Vault", v1.ScopeLegacyCluster, framework.OpenSchema), "Offered", "True", "WatchingCompositeResourceClaim")
	env.Create(claim)
	env.Eventually("the Gadget", func() (bool, string) { return len(env.list(framework.GadgetKind)) == 1, "" })
	composite, gadget := &env.list(env.kind)[0], &env.list(framework.GadgetKind)[0]
	namespace := env.Object(corev1.SchemeGroupVersion.WithKind("Namespace"), env.Namespace)
	crd := env.Object(extv1.SchemeGroupVersion.WithKind("CustomResourceDefinition"), "vaults."+env.kind.Group)
	for _, obj := range []*unstructured.Unstructured{claim, composite, gadget, namespace, crd} {
		env.expectDenial(obj, true)
	}

	r := newPluginRunner(t, env.Cluster.Plane, env.Namespace)
	r.expect("diff --delete vaultclaim/keys -o markdown", cli.ExitDestructive, "proposed; would be denied", "prune --orphan", "1 destroyed")
	r.expect("trace vaultclaim/keys", cli.ExitOK, "would remove Gadget/"+gadget.GetName())

	env.ConfirmDeletion(gadget)
	env.expectDenial(gadget, false)

	// A confirmation in the same change may be applied after the deletion.
	confirmed := env.Object(claim.GroupVersionKind(), "keys")
	confirmed.SetAnnotations(map[string]string{watchv1alpha1.AnnotationAllowDeletion: "true"})
	manifest, err := json.Marshal(confirmed)
	env.Must(err)
	r.stdin = string(manifest)
	r.expect("diff -f - --delete namespace/"+env.Namespace, cli.ExitDestructive, "--- Namespace/"+env.Namespace+", proposed; would be denied")

	env.ConfirmDeletion(claim)
	env.expectDenial(claim, false)
	env.expectDenial(namespace, false)
	r.expect("diff --delete vaultclaim/keys", cli.ExitDestructive, "1 destroyed")

	env.Create(env.ConfigMap("kept", nil, nil))
	env.Create(&unstructured.Unstructured{Object: env.ParseYAML(`{apiVersion: protection.crossplane.io/v1beta1, kind: Usage, metadata: {name: keep, namespace: %s},
  spec: {of: {apiVersion: v1, kind: ConfigMap, resourceRef: {name: kept}}, reason: kept}}`, env.Namespace)})
	env.expectDenial(namespace, true)
}

// expectDenial waits until a preview and a dry run of the deletion have the same denial, or both have none.
func (env *previewEnv) expectDenial(obj *unstructured.Unstructured, want bool) {
	env.T.Helper()
	env.Eventually(fmt.Sprintf("denied=%t for the %s", want, obj.GetKind()), func() (bool, string) {
		result, err := env.tryDiff(env.T.Context(), proposeDelete(obj))
		env.Must(err)
		predicted, actual := result.Proposed[0].Denied, env.Client.Delete(env.T.Context(), obj, client.DryRunAll)
		return (predicted != "") == want && (actual != nil) == want && strings.Contains(fmt.Sprint(actual), predicted), fmt.Sprintf("predicted %q, got %v", predicted, actual)
	})
}

// serveWebhooks makes the shared operator serve its webhooks until the test ends.
func serveWebhooks(env *framework.Env) {
	env.T.Helper()
	address := framework.FreeAddress(env.T)
	sharedOperator.Stop()
	env.Must(startSharedOperatorWith(framework.CleanupContext(env.T), env.Cluster, func(o *app.Options) {
		o.WebhookBindAddress, o.WebhookURL = address, "https://"+strings.Replace(address, "127.0.0.1", "localhost", 1)
	}))
	env.T.Cleanup(func() {
		ctx := framework.CleanupContext(env.T)
		sharedOperator.Stop()
		for _, name := range []string{webhooks.ValidationName, webhooks.DeletionName, webhooks.UsageName} {
			configuration := &admissionv1.ValidatingWebhookConfiguration{}
			configuration.Name = name
			env.Must(env.Client.Patch(ctx, configuration, client.RawPatch(types.MergePatchType, []byte(`{"webhooks":null}`))))
		}
		env.Must(startSharedOperator(ctx, env.Cluster))
	})
}
