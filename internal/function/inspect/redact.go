// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"math"
	"strconv"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/structpb"
)

// Redacted replaces secret values. It is not valid base64, so it cannot be mistaken for Secret
// data.
const Redacted = "[redacted]"

// lastApplied is the annotation in which kubectl apply stores a copy of the object. It is hidden on
// every kind, because any object may embed a Secret.
const lastApplied = "kubectl.kubernetes.io/last-applied-configuration"

// redact returns a JSON-compatible copy of the message, with protobuf field names and without
// secrets. Values that JSON cannot represent become strings.
func redact(m protoreflect.Message) any {
	switch known := m.Interface().(type) {
	case *structpb.Struct:
		return redactObject(known)
	case *durationpb.Duration:
		return strconv.FormatFloat(known.AsDuration().Seconds(), 'f', -1, 64) + "s"
	}
	fields := map[string]any{}
	m.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		fields[string(field.Name())] = redactField(field, value)
		return true
	})
	return fields
}

func redactField(field protoreflect.FieldDescriptor, value protoreflect.Value) any {
	switch {
	case field.IsMap():
		entries := make(map[string]any, value.Map().Len())
		value.Map().Range(func(key protoreflect.MapKey, value protoreflect.Value) bool {
			entries[key.String()] = redactValue(field.MapValue(), value)
			return true
		})
		return entries
	case field.IsList():
		elements := make([]any, value.List().Len())
		for i := range elements {
			elements[i] = redactValue(field, value.List().Get(i))
		}
		return elements
	default:
		return redactValue(field, value)
	}
}

func redactValue(field protoreflect.FieldDescriptor, value protoreflect.Value) any {
	switch field.Kind() {
	case protoreflect.MessageKind:
		return redact(value.Message())
	case protoreflect.EnumKind:
		if known := field.Enum().Values().ByNumber(value.Enum()); known != nil {
			return string(known.Name())
		}
		return value.Enum()
	case protoreflect.BytesKind:
		return Redacted
	default:
		return value.Interface()
	}
}

// redactObject redacts an object or nested map. It recognizes Secrets by their kind, at any depth.
func redactObject(s *structpb.Struct) map[string]any {
	switch {
	case hasKind(s, "Secret"):
		return redactSecret(s)
	case hasKind(s, "SecretList"):
		return redactSecretList(s)
	}
	fields := make(map[string]any, len(s.GetFields()))
	for key, value := range s.GetFields() {
		if key != lastApplied {
			fields[key] = redactStructValue(value)
		}
	}
	return fields
}

func hasKind(s *structpb.Struct, kind string) bool {
	fields := s.GetFields()
	version := fields["apiVersion"].GetStringValue()
	return fields["kind"].GetStringValue() == kind && (version == "v1" || version == "") // also redact Secrets that lack an apiVersion
}

func redactSecret(s *structpb.Struct) map[string]any {
	fields := make(map[string]any, len(s.GetFields()))
	for key, value := range s.GetFields() {
		switch key {
		case "data", "stringData":
			fields[key] = withoutValues(value)
		case "metadata":
			fields[key] = redactSecretMetadata(value.GetStructValue())
		default:
			fields[key] = redactStructValue(value)
		}
	}
	return fields
}

// redactSecretMetadata hides annotation values, where several tools store a copy of the Secret.
func redactSecretMetadata(s *structpb.Struct) map[string]any {
	fields := redactObject(s)
	if annotations, ok := s.GetFields()["annotations"]; ok {
		fields["annotations"] = withoutValues(annotations)
	}
	return fields
}

// redactSecretList treats every item as a Secret, because list items may omit their kind.
func redactSecretList(s *structpb.Struct) map[string]any {
	fields := make(map[string]any, len(s.GetFields()))
	for key, value := range s.GetFields() {
		if key != "items" {
			fields[key] = redactStructValue(value)
			continue
		}
		items := make([]any, 0, len(value.GetListValue().GetValues()))
		for _, item := range value.GetListValue().GetValues() {
			items = append(items, redactSecret(item.GetStructValue()))
		}
		fields[key] = items
	}
	return fields
}

// withoutValues redacts a map's values, or the whole value if it is not a map.
func withoutValues(data *structpb.Value) any {
	object := data.GetStructValue()
	if object == nil {
		return Redacted
	}
	keys := make(map[string]any, len(object.GetFields()))
	for key := range object.GetFields() {
		keys[key] = Redacted
	}
	return keys
}

func redactStructValue(value *structpb.Value) any {
	switch kind := value.GetKind().(type) {
	case *structpb.Value_StructValue:
		return redactObject(kind.StructValue)
	case *structpb.Value_ListValue:
		elements := make([]any, 0, len(kind.ListValue.GetValues()))
		for _, element := range kind.ListValue.GetValues() {
			elements = append(elements, redactStructValue(element))
		}
		return elements
	case *structpb.Value_StringValue:
		return kind.StringValue
	case *structpb.Value_BoolValue:
		return kind.BoolValue
	case *structpb.Value_NumberValue:
		if math.IsNaN(kind.NumberValue) || math.IsInf(kind.NumberValue, 0) {
			return strconv.FormatFloat(kind.NumberValue, 'g', -1, 64)
		}
		return kind.NumberValue
	default:
		return nil
	}
}
