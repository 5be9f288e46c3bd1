// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package migration

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/internal/migration/gitops"
)

// An object is bundled if the old engine's Helm release, Application or Kustomization also installs it,
// as with extraObjects or an umbrella chart. Under a GitOps tool, the switch of charts can delete it.

const (
	annotationResourcePolicy = "helm.sh/resource-policy"
	umbrellaGuide            = "docs/operate/gitops.md#keep-the-other-objects-of-the-release"
	// coreDataKinds are the built-in kinds that hold data, or contain objects that do.
	coreDataKinds = "Namespace Secret PersistentVolume PersistentVolumeClaim"
)

// A hazard is one finding about bundled objects.
type hazard struct {
	// refuses is true if the switch deletes the objects regardless of the user's commit, or may do so.
	refuses         bool
	message, remedy string
	// objects are sorted, and have the form "Kind name" or "Kind namespace/name".
	objects []string
}

// findBundled returns what the switch of charts would delete under the old engine's GitOps tool.
func (m *migration) findBundled(ctx context.Context) ([]hazard, error) {
	switch d := &m.from.core; {
	case d.Labels[gitops.LabelHelmRelease] != "":
		return m.findInHelmRelease(ctx)
	case gitops.ToolOf(d) != "":
		return m.findInSource(ctx)
	}
	return nil, nil
}

// findInHelmRelease reads the stored release, because helm uninstall ignores the annotations of live objects.
func (m *migration) findInHelmRelease(ctx context.Context) (hazards []hazard, _ error) {
	labels := m.from.core.Labels
	uninstalls := fmt.Sprintf("Flux uninstalls Helm release %s and installs it again when its chart changes to %s's.", m.sourceRelease(), m.to.name)
	const consequence = " A deleted Provider or XRD takes its resources with it."
	const annotate = "the annotation " + annotationResourcePolicy + ": keep in the release's values or templates, because kubectl annotate has no effect."
	const rerun = " Commit that, wait until the HelmRelease is Ready, and run this command again. See " + umbrellaGuide + "."

	// By default, Flux stores a release in the namespace of its HelmRelease.
	records := releaseSecrets(m.sourceRelease())
	records.namespace = labels[gitops.LabelHelmReleaseNamespace]
	stored, err := m.latest(ctx, records)
	if err == nil && stored.Version == 0 {
		stored, err = m.latest(ctx, releaseSecrets(m.sourceRelease()))
	}
	if err != nil {
		return nil, err
	}
	if stored.Version == 0 {
		return []hazard{{
			refuses: true,
			message: uninstalls + " The release is stored neither in the namespace of its HelmRelease nor in " + m.namespace + ", so it is unknown what that deletes.",
			remedy: "Read it with helm get all. Its custom resources, CRDs, Namespaces, Secrets and volumes must not be hooks, and need " + annotate +
				" Then ignore this finding.",
			objects: []string{"HelmRelease " + path.Join(records.namespace, labels[gitops.LabelHelmRelease])},
		}}, nil
	}

	unkept, hooks, err := m.findInRelease(stored)
	if len(unkept) > 0 {
		message := uninstalls + " That deletes these objects." + consequence
		hazards = append(hazards, hazard{refuses: true, message: message, remedy: "Give them " + annotate + rerun, objects: unkept})
	}
	if len(hooks) > 0 {
		message := uninstalls + " These objects are install hooks, which Helm deletes before it creates them." + consequence
		hazards = append(hazards, hazard{refuses: true, message: message, remedy: "Replace their helm.sh/hook with " + annotate + rerun, objects: hooks})
	}
	return hazards, err
}

// findInRelease returns the sorted names of the bundled objects that an uninstall deletes, and of those that
// another installation deletes because they are hooks.
func (m *migration) findInRelease(r release) (unkept, hooks []string, _ error) {
	documents, err := parseDocuments(r.Manifest)
	if err != nil {
		return nil, nil, fmt.Errorf("cannot parse the manifest of Helm release %s: %w", r.Name, err)
	}
	var installHooks []*unstructured.Unstructured
	for _, h := range r.Hooks {
		if !sets.New(h.Events...).HasAny("pre-install", "post-install") {
			continue
		}
		parsed, err := parseDocuments(h.Manifest)
		if err != nil {
			return nil, nil, fmt.Errorf("cannot parse a hook of Helm release %s: %w", r.Name, err)
		}
		installHooks = append(installHooks, parsed...)
	}
	return m.bundledIn(slices.DeleteFunc(documents, isKept)), m.bundledIn(installHooks), nil
}

// parseDocuments leaves lists intact, because Helm reads the policy of a list, and not those of its items.
func parseDocuments(manifest string) (documents []*unstructured.Unstructured, _ error) {
	decoder := yaml.NewYAMLToJSONDecoder(strings.NewReader(manifest))
	for {
		document := &unstructured.Unstructured{}
		switch err := decoder.Decode(&document.Object); {
		case errors.Is(err, io.EOF):
			return documents, nil
		case err != nil:
			return nil, err
		case document.Object != nil:
			documents = append(documents, document)
		}
	}
}

func isKept(document *unstructured.Unstructured) bool {
	policy, _, _ := unstructured.NestedString(document.Object, "metadata", "annotations", annotationResourcePolicy)
	return strings.EqualFold(strings.TrimSpace(policy), "keep")
}

// bundledIn returns the sorted names of the user's objects that can hold data.
func (m *migration) bundledIn(documents []*unstructured.Unstructured) []string {
	names := sets.New[string]()
	for _, document := range documents {
		objects := []fields{document.Object}
		if document.IsList() {
			objects = items(document.Object, "items")
		}
		for _, object := range objects {
			u := &unstructured.Unstructured{Object: object}
			if kind := u.GroupVersionKind().GroupKind(); canHoldData(kind) && !m.belongsToEngine(kind, u) {
				names.Insert(nameOf(kind, u))
			}
		}
	}
	return sets.List(names)
}

// findInSource lists the cluster's objects, because an Application or Kustomization can be stored in another cluster.
func (m *migration) findInSource(ctx context.Context) (hazards []hazard, _ error) {
	source := gitops.SourceOf(&m.from.core)
	selections, err := m.customKinds(ctx, func(*unstructured.Unstructured) bool { return true })
	if err != nil {
		return nil, err
	}
	selections = append(selections, customResourceDefinitions, selection{apiVersion: "v1", kinds: coreDataKinds})
	prunable := sets.New[string]()
	unreadable := sets.New[string]()
	for _, s := range selections {
		for name := range strings.FieldsSeq(s.kinds) {
			gvk := schema.FromAPIVersionAndKind(s.apiVersion, name)
			kind := gvk.GroupKind()
			err := m.eachMetadata(ctx, gvk, func(o metav1.Object) {
				if source.CanPrune(kind, o) && !m.belongsToEngine(kind, o) {
					prunable.Insert(nameOf(kind, o))
				}
			})
			if err != nil { // One provider's conversion webhook must not hide the other kinds.
				unreadable.Insert("Kind " + kind.String())
			}
		}
	}

	remedy := fmt.Sprintf("The commit that switches to %s's chart must keep them in the %s. See %s.", m.to.name, source.Kind, umbrellaGuide)
	if len(prunable) > 0 {
		message := fmt.Sprintf("%s %s also has these objects. %s deletes those that its new source lacks, and a deleted Provider or XRD takes its resources with it.",
			source.Kind, source.Name, m.from.gitOpsTool())
		hazards = append(hazards, hazard{message: message, remedy: remedy, objects: sets.List(prunable)})
	}
	if len(unreadable) > 0 {
		message := fmt.Sprintf("These kinds cannot be listed, so %s %s may have objects of them.", source.Kind, source.Name)
		hazards = append(hazards, hazard{message: message, remedy: remedy, objects: sets.List(unreadable)})
	}
	return hazards, ctx.Err()
}

// eachMetadata visits the objects of a kind in all namespaces. It reads no Secret's data.
func (m *migration) eachMetadata(ctx context.Context, kind schema.GroupVersionKind, visit func(metav1.Object)) error {
	options := &client.ListOptions{Limit: pageSize}
	for {
		page := &metav1.PartialObjectMetadataList{}
		page.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
		if err := m.api.List(ctx, page, options); meta.IsNoMatchError(err) {
			return nil
		} else if err != nil {
			return err
		}
		for i := range page.Items {
			visit(&page.Items[i])
		}
		options.Continue = page.Continue
		if options.Continue == "" {
			return nil
		}
	}
}

// builtInGroup matches the API groups of Kubernetes. The chart's extra-objects.yaml has the same rule.
var builtInGroup = regexp.MustCompile(`^[^.]+$|^(\w+|rbac\.authorization|flowcontrol\.apiserver)\.k8s\.io$`)

// canHoldData is true for custom resources, CRDs and coreDataKinds.
func canHoldData(kind schema.GroupKind) bool {
	if kind.Group == "" {
		return slices.Contains(strings.Fields(coreDataKinds), kind.Kind)
	}
	return kind.Kind == customResourceDefinitions.kinds || !builtInGroup.MatchString(kind.Group)
}

// belongsToEngine reports whether the object is a part of either engine's own chart.
func (m *migration) belongsToEngine(kind schema.GroupKind, o metav1.Object) bool {
	inNamespace := o.GetNamespace() == "" || o.GetNamespace() == m.namespace // A manifest can omit it.
	if kind == (schema.GroupKind{Kind: "Secret"}) {
		return inNamespace && slices.Contains([]string{caSecret, "crossplane-tls-server", "crossplane-tls-client"}, o.GetName())
	}
	return inNamespace && kind.Group == "monitoring.coreos.com" && strings.HasPrefix(o.GetLabels()[labelName], "crosswatch")
}

func nameOf(kind schema.GroupKind, o metav1.Object) string {
	return kind.Kind + " " + path.Join(o.GetNamespace(), o.GetName())
}

// subchartSource matches the comment that Helm puts before each object of a dependency.
var subchartSource = regexp.MustCompile(`(?m)^# Source: [^/]+/charts/`)

// checkNoUmbrella refuses to replace a release of plain Helm whose chart has dependencies. Its values
// are not the engine's, and its other objects would be left without a release.
func (m *migration) checkNoUmbrella(source release) error {
	if !subchartSource.MatchString(source.Manifest) {
		return nil
	}
	unkept, _, err := m.findInRelease(source)
	if err != nil {
		return err
	}
	refusal := fmt.Errorf("the chart of Helm release %s has dependencies, so the migration cannot carry over its values and objects: give %s a release of its own, as in %s",
		source.Name, m.from.name, umbrellaGuide)
	if len(unkept) == 0 {
		return refusal
	}
	return fmt.Errorf("%w\nThat would delete these objects, until the release has them with the annotation %s: keep\n  - %s",
		refusal, annotationResourcePolicy, strings.Join(unkept, "\n  - "))
}
