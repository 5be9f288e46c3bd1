// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xcrd

import (
	"slices"
	"strconv"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/utils/ptr"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

// specFields returns the reserved fields of an XR's spec. They are nested under spec.crossplane,
// except in LegacyCluster XRs.
func specFields(scope v1.Scope, policy *v1.UpdatePolicy) map[string]extv1.JSONSchemaProps {
	fields := map[string]extv1.JSONSchemaProps{
		"compositionRef":              object("The Composition in use.", required("name"), stringFields("name")),
		"compositionSelector":         selector("Selects the Composition by label if compositionRef is not set."),
		"compositionRevisionRef":      object("The CompositionRevision in use.", required("name"), stringFields("name")),
		"compositionRevisionSelector": selector("Selects the CompositionRevision by label."),
		"compositionUpdatePolicy":     updatePolicy(policy),
		"resourceRefs":                resourceRefs(scope),
	}
	if scope != v1.ScopeLegacyCluster {
		reserved := object("Configures how the XR is composed.", nil, fields)
		return map[string]extv1.JSONSchemaProps{"crossplane": reserved}
	}
	fields["claimRef"] = object("The claim bound to this XR.",
		required("apiVersion", "kind", "namespace", "name"), stringFields("apiVersion", "kind", "namespace", "name"))
	fields["writeConnectionSecretToRef"] = object("The Secret that connection details are written to.",
		required("name", "namespace"), stringFields("name", "namespace"))
	return fields
}

// claimSpecFields returns the reserved fields of a claim's spec.
func claimSpecFields(deletePolicy *v1.CompositeDeletePolicy) map[string]extv1.JSONSchemaProps {
	fields := specFields(v1.ScopeLegacyCluster, nil)
	delete(fields, "claimRef")
	delete(fields, "resourceRefs")

	// A default would override a policy that is set on the XR.
	policy := updatePolicy(nil)
	policy.Default = nil
	fields["compositionUpdatePolicy"] = policy

	fields["compositeDeletePolicy"] = extv1.JSONSchemaProps{
		Type:        "string",
		Description: "The propagation policy with which the XR is deleted when the claim is deleted.",
		Enum:        []extv1.JSON{quoted(string(v1.CompositeDeleteBackground)), quoted(string(v1.CompositeDeleteForeground))},
		Default:     new(quoted(string(ptr.Deref(deletePolicy, v1.CompositeDeleteBackground)))),
	}
	fields["resourceRef"] = object("The XR bound to this claim.", required("apiVersion", "kind", "name"), stringFields("apiVersion", "kind", "name"))
	fields["writeConnectionSecretToRef"] = object("The Secret in the claim's namespace that connection details are copied to.",
		required("name"), stringFields("name"))
	return fields
}

// statusFields returns the reserved fields of an XR's status.
func statusFields(scope v1.Scope) map[string]extv1.JSONSchemaProps {
	fields := map[string]extv1.JSONSchemaProps{
		"conditions":    conditions(),
		"crosswatch":    records(),
		"deletionHolds": deletionHolds(),
		"lastHandledReconcileAt": {
			Type:        "string",
			Description: "The token of the most recently handled reconcile request.",
		},
	}
	if scope == v1.ScopeLegacyCluster {
		fields["connectionDetails"] = object("The publication status of the XR's connection details.", nil, map[string]extv1.JSONSchemaProps{
			"lastPublishedTime": {Type: "string", Format: "date-time"},
		})
		fields["claimConditionTypes"] = extv1.JSONSchemaProps{
			Type:      "array",
			Items:     &extv1.JSONSchemaPropsOrArray{Schema: &extv1.JSONSchemaProps{Type: "string"}},
			XListType: new("set"),
		}
	} else {
		fields["crossplane"] = object("Records how the XR is composed.", nil, map[string]extv1.JSONSchemaProps{"deletionPolicy": {
			Type:        "string",
			Description: "The policy that the XR's deletion follows. Unset means Background.",
			Enum:        []extv1.JSON{quoted(string(v1.DeletionBackground)), quoted(string(v1.DeletionForeground)), quoted(string(v1.DeletionPipeline))},
		}})
	}
	return fields
}

// records returns the schema of xr.Records.
func records() extv1.JSONSchemaProps {
	deletion := object("", nil, stringFields("apiVersion", "kind", "namespace", "name", "uid", "resourceName", "of", "effect", "state", "startedAt", "dueAt"))
	deletion.Properties["protected"] = extv1.JSONSchemaProps{Type: "boolean"}
	deletion.Properties["recreated"] = extv1.JSONSchemaProps{Type: "boolean"}
	return object("The facts that admission, rollouts and the kubectl plugin read. The XR's pipeline does not receive them.", nil, map[string]extv1.JSONSchemaProps{
		"deletions": {
			Type:        "array",
			Description: "The pending, held and latest completed deletions of this XR and its nested XRs.",
			Items:       &extv1.JSONSchemaPropsOrArray{Schema: &deletion},
		},
		"healthLostAt": {Type: "string", Description: "When the Healthy condition last stopped being True."},
		"namespaces": {
			Type:        "array",
			Description: "Hashes that tie the XR's namespaced resources to their namespaces and kinds.",
			Items:       &extv1.JSONSchemaPropsOrArray{Schema: &extv1.JSONSchemaProps{Type: "string"}},
		},
		"passedOn": {Type: "integer", Description: "The generation that has reached the nested XRs, although another resource has failed."},
		"protectedData": object("The protected resources that deleting the XR would destroy or orphan. If there are any, its deletion needs a confirmation.", nil,
			map[string]extv1.JSONSchemaProps{
				"count":     {Type: "integer"},
				"orphans":   {Type: "boolean", Description: "True if all of them are managed resources that leave their external resources."},
				"resources": {Type: "array", Items: &extv1.JSONSchemaPropsOrArray{Schema: &extv1.JSONSchemaProps{Type: "string"}}},
			}),
		"revision": object("The revision that the XR uses under a RolloutPolicy, and how the XR got it.", nil,
			stringFields("name", "content", "reason", "from", "leftAt", "startedAt", "checksum")),
	})
}

// deletionHolds returns the schema of a list of xr.Hold.
func deletionHolds() extv1.JSONSchemaProps {
	id := []string{"apiVersion", "kind", "namespace", "name", "uid"}
	resource := object("", nil, stringFields(slices.Concat(id, []string{"resourceName", "externalName", "below", "reason", "sharedWith", "effect"})...))
	resource.Properties["replaced"] = extv1.JSONSchemaProps{Type: "boolean"}
	hold := object("", nil, stringFields("id", "composition"))
	hold.Properties["xr"] = object("", nil, stringFields(id...))
	hold.Properties["resources"] = extv1.JSONSchemaProps{Type: "array", Items: &extv1.JSONSchemaPropsOrArray{Schema: &resource}}
	return extv1.JSONSchemaProps{
		Type:        "array",
		Description: "The undesired resources that this XR and its nested XRs keep until their deletion is confirmed.",
		Items:       &extv1.JSONSchemaPropsOrArray{Schema: &hold},
	}
}

func conditions() extv1.JSONSchemaProps {
	properties := stringFields("type", "status", "reason", "message")
	properties["lastTransitionTime"] = extv1.JSONSchemaProps{Type: "string", Format: "date-time"}
	properties["observedGeneration"] = extv1.JSONSchemaProps{Type: "integer", Format: "int64"}
	item := object("", required("lastTransitionTime", "reason", "status", "type"), properties)
	return extv1.JSONSchemaProps{
		Type:         "array",
		Description:  "The latest observations of the XR's state.",
		Items:        &extv1.JSONSchemaPropsOrArray{Schema: &item},
		XListType:    new("map"),
		XListMapKeys: []string{"type"},
	}
}

// resourceRefs returns the schema of the composed resource references. A namespaced XR composes
// only in its own namespace, so its references have no namespace field.
func resourceRefs(scope v1.Scope) extv1.JSONSchemaProps {
	properties := stringFields("apiVersion", "kind", "name")
	if scope != v1.ScopeNamespaced {
		properties["namespace"] = extv1.JSONSchemaProps{Type: "string"}
	}
	item := object("", required("apiVersion", "kind"), properties)
	return extv1.JSONSchemaProps{
		Type:        "array",
		Description: "References to the XR's composed resources.",
		Items:       &extv1.JSONSchemaPropsOrArray{Schema: &item},
		XListType:   new("atomic"),
	}
}

func updatePolicy(policy *v1.UpdatePolicy) extv1.JSONSchemaProps {
	field := extv1.JSONSchemaProps{
		Type:        "string",
		Description: "Whether the XR follows the newest revision of its Composition.",
		Enum:        []extv1.JSON{quoted(string(v1.UpdateAutomatic)), quoted(string(v1.UpdateManual))},
	}
	value := quoted(string(ptr.Deref(policy, v1.UpdateAutomatic)))
	field.Default = &value
	return field
}

func selector(description string) extv1.JSONSchemaProps {
	return object(description, required("matchLabels"), map[string]extv1.JSONSchemaProps{
		"matchLabels": {
			Type:                 typeObject,
			AdditionalProperties: &extv1.JSONSchemaPropsOrBool{Allows: true, Schema: &extv1.JSONSchemaProps{Type: "string"}},
		},
	})
}

func object(description string, required []string, properties map[string]extv1.JSONSchemaProps) extv1.JSONSchemaProps {
	return extv1.JSONSchemaProps{Type: typeObject, Description: description, Required: required, Properties: properties}
}

func required(names ...string) []string { return names }

func stringFields(names ...string) map[string]extv1.JSONSchemaProps {
	properties := make(map[string]extv1.JSONSchemaProps, len(names)+1)
	for _, name := range names {
		properties[name] = extv1.JSONSchemaProps{Type: "string"}
	}
	return properties
}

func quoted(value string) extv1.JSON { return extv1.JSON{Raw: []byte(strconv.Quote(value))} }
