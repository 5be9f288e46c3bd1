// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Target is an object or type named on the command line. The object need not exist.
type Target struct {
	GVK      schema.GroupVersionKind
	Resource schema.GroupVersionResource
	// Namespace is empty if the type is cluster-scoped.
	Namespace string
	// Name is empty if the target is a type.
	Name string
}

// String formats the target as ObjectName does.
func (t Target) String() string { return ObjectName(t.GVK.Kind, t.Namespace, t.Name) }

// ResolveObject is like Resolve, but requires a name.
func (o *Options) ResolveObject(args ...string) (Target, error) {
	if len(args) == 1 && !strings.Contains(args[0], "/") {
		return Target{}, fmt.Errorf("%q does not name an object: use TYPE/NAME", args[0])
	}
	return o.Resolve(args...)
}

// Resolve looks up "TYPE[.VERSION][.GROUP][/NAME] [NAME]" in the cluster's discovery information.
// TYPE is a kind or a plural, singular or short name, in any case.
func (o *Options) Resolve(args ...string) (Target, error) {
	typeName, name, err := splitTarget(args)
	if err != nil {
		return Target{}, err
	}
	mapper, err := o.Config.ToRESTMapper()
	if err != nil {
		return Target{}, fmt.Errorf("cannot load the kubeconfig: %w", err)
	}
	mapping, err := mappingFor(mapper, typeName)
	if meta.IsNoMatchError(err) {
		return Target{}, fmt.Errorf("the cluster has no resource type %q: run 'kubectl api-resources' to list its types", typeName)
	}
	if err != nil {
		return Target{}, fmt.Errorf("cannot look up resource type %q in the cluster: %w", typeName, err)
	}
	target := Target{GVK: mapping.GroupVersionKind, Resource: mapping.Resource, Name: name}
	if mapping.Scope.Name() == meta.RESTScopeNameNamespace {
		target.Namespace, err = o.Namespace()
	}
	return target, err
}

func splitTarget(args []string) (typeName, name string, err error) {
	if len(args) == 0 {
		return "", "", errors.New("specify an object as TYPE/NAME")
	}
	typeName, name, named := strings.Cut(strings.Join(args, "/"), "/")
	if typeName == "" || (named && name == "") || strings.Contains(name, "/") {
		return "", "", fmt.Errorf("invalid object %q: use TYPE/NAME or TYPE NAME, and -n for the namespace", strings.Join(args, " "))
	}
	return typeName, name, nil
}

func mappingFor(mapper meta.RESTMapper, typeName string) (*meta.RESTMapping, error) {
	// "a.b.c" is either resource.version.group or resource.group.
	versioned, unversioned := schema.ParseResourceArg(strings.ToLower(typeName))
	if versioned != nil {
		if gvk, err := mapper.KindFor(*versioned); err == nil {
			return mapper.RESTMapping(gvk.GroupKind(), gvk.Version)
		}
	}
	gvk, err := mapper.KindFor(unversioned.WithVersion(""))
	if meta.IsNoMatchError(err) && unversioned.Group != "" {
		// "a.b" can also be resource.version.
		gvk, err = mapper.KindFor(schema.GroupVersionResource{Resource: unversioned.Resource, Version: unversioned.Group})
	}
	if err != nil {
		return nil, err
	}
	return mapper.RESTMapping(gvk.GroupKind(), gvk.Version)
}
