// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composition

import (
	"context"
	"encoding/json"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/internal/xr/xcrd"
)

const pageSize = "100"

// A listedXR leaves the user's fields encoded, so that a tenant's large object can neither exhaust
// the memory nor be skipped.
type listedXR struct {
	Metadata metav1.ObjectMeta          `json:"metadata"`
	Spec     map[string]json.RawMessage `json:"spec"`
}

// visitLiveXRs visits a consistent list of XRs or claims. They have only their annotations and the
// fields that select a revision.
func (c CollectorConfig) visitLiveXRs(ctx context.Context, kind xcrd.Kind, visit func(xr.XR)) error {
	resource := kind.Resource()
	next := ""
	for {
		var page struct {
			Metadata metav1.ListMeta `json:"metadata"`
			Items    []listedXR      `json:"items"`
		}
		body, err := c.REST.Get().AbsPath("apis", resource.Group, resource.Version, resource.Resource).
			Param("limit", pageSize).Param("continue", next).DoRaw(ctx)
		if err != nil {
			return err
		}
		if err := utiljson.Unmarshal(body, &page); err != nil {
			return err
		}
		for _, item := range page.Items {
			x, err := item.decode(isLegacy(kind))
			if err != nil {
				return err
			}
			visit(x)
		}
		next = page.Metadata.Continue
		if next == "" {
			return nil
		}
	}
}

func isLegacy(kind xcrd.Kind) bool { return kind.XRD.GetScope() == v1.ScopeLegacyCluster }

func (l listedXR) decode(legacy bool) (xr.XR, error) {
	fields := []string{"crossplane"}
	spec := map[string]any{}
	if legacy {
		fields = []string{"compositionRevisionRef", "compositionRevisionSelector", "compositionUpdatePolicy"}
	}
	for _, name := range fields {
		var value any
		if raw, ok := l.Spec[name]; ok {
			if err := utiljson.Unmarshal(raw, &value); err != nil {
				return xr.XR{}, err
			}
			spec[name] = value
		}
	}
	obj := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	obj.SetAnnotations(l.Metadata.Annotations)
	return xr.New(obj, legacy), nil
}
