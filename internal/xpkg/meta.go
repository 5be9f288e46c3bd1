// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xpkg

import (
	"errors"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/json"
)

const (
	metaGroup         = "meta.pkg.crossplane.io"
	packageAPIVersion = "pkg.crossplane.io/v1"

	kindProvider      = "Provider"
	kindConfiguration = "Configuration"
	kindFunction      = "Function"
)

// All packages record their dependencies in the Lock, so one package must not be able to fill it.
const (
	maxDependencies    = 300
	maxDependencyBytes = 512
)

// metaVersions lists the API versions of each kind of meta object.
var metaVersions = map[string][]string{
	kindProvider:      {"v1", "v1alpha1"},
	kindConfiguration: {"v1", "v1alpha1"},
	kindFunction:      {"v1", "v1beta1"},
}

// Meta describes a package.
type Meta struct {
	// Kind is Provider, Configuration or Function.
	Kind string
	// Labels and Annotations are those of the meta object.
	Labels, Annotations map[string]string
	// CrossplaneVersion is a semantic version constraint, or empty.
	CrossplaneVersion string
	// Dependencies are the direct dependencies.
	Dependencies []Dependency
	// Capabilities are spelled as in the package. A Function's default to composition.
	Capabilities []string
	// Skipped lists, as "Kind name", the objects that belong in another kind of package.
	Skipped []string
}

// Dependency is an entry of the meta object's spec.dependsOn.
type Dependency struct {
	// APIVersion and Kind identify the kind of package, also for entries in the older format.
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	// Package is a repository.
	Package string `json:"package"`
	// Version is a semantic version constraint or a digest.
	Version string `json:"version"`
}

type metaObject struct {
	metav1.PartialObjectMetadata
	Spec struct {
		Crossplane struct {
			Version string `json:"version"`
		} `json:"crossplane"`
		DependsOn    []metaDependency `json:"dependsOn"`
		Capabilities []string         `json:"capabilities"`
	} `json:"spec"`
}

type metaDependency struct {
	Dependency
	Configuration string `json:"configuration"`
	Provider      string `json:"provider"`
	Function      string `json:"function"`
}

func parseMeta(data []byte) (Meta, error) {
	var obj metaObject
	if err := json.Unmarshal(data, &obj); err != nil {
		return Meta{}, err
	}
	if !slices.Contains(metaVersions[obj.Kind], obj.GroupVersionKind().Version) {
		return Meta{}, fmt.Errorf("unsupported meta object %s %s", obj.APIVersion, obj.Kind)
	}
	meta := Meta{
		Kind:              obj.Kind,
		Labels:            obj.Labels,
		Annotations:       obj.Annotations,
		CrossplaneVersion: obj.Spec.Crossplane.Version,
		Capabilities:      obj.Spec.Capabilities,
	}
	if meta.Kind == kindFunction && meta.Capabilities == nil {
		meta.Capabilities = []string{"composition"}
	}
	if len(obj.Spec.DependsOn) > maxDependencies {
		return Meta{}, fmt.Errorf("spec.dependsOn has more than %d entries", maxDependencies)
	}
	for i, entry := range obj.Spec.DependsOn {
		dependency, err := entry.normalize()
		if err != nil {
			return Meta{}, fmt.Errorf("spec.dependsOn[%d]: %w", i, err)
		}
		if encoded, err := json.Marshal(dependency); err != nil || len(encoded) > maxDependencyBytes {
			return Meta{}, fmt.Errorf("spec.dependsOn[%d] is larger than %d bytes", i, maxDependencyBytes)
		}
		meta.Dependencies = append(meta.Dependencies, dependency)
	}
	return meta, nil
}

func (d metaDependency) normalize() (Dependency, error) {
	switch {
	case d.APIVersion != "" && d.Kind != "" && d.Package != "":
		return d.Dependency, nil
	case d.Configuration != "":
		return Dependency{packageAPIVersion, kindConfiguration, d.Configuration, d.Version}, nil
	case d.Provider != "":
		return Dependency{packageAPIVersion, kindProvider, d.Provider, d.Version}, nil
	case d.Function != "":
		return Dependency{packageAPIVersion, kindFunction, d.Function, d.Version}, nil
	}
	return Dependency{}, errors.New("set apiVersion, kind and package, or one of configuration, provider and function")
}
