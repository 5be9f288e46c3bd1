// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"math"
	"strconv"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/crosswatch-io/crosswatch/internal/redact"
)

// redactMessage returns a JSON-compatible copy of the message, with protobuf field names and
// without secrets. Values that JSON cannot represent become strings.
func redactMessage(m protoreflect.Message) any {
	switch known := m.Interface().(type) {
	case *structpb.Struct:
		return redact.Object(objectOf(known), redact.Marker)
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
		return redactMessage(value.Message())
	case protoreflect.EnumKind:
		if known := field.Enum().Values().ByNumber(value.Enum()); known != nil {
			return string(known.Name())
		}
		return value.Enum()
	case protoreflect.BytesKind:
		return redact.Marker
	default:
		return value.Interface()
	}
}

// objectOf is like AsMap, but spells the numbers that JSON lacks as Go does.
func objectOf(s *structpb.Struct) map[string]any {
	fields := make(map[string]any, len(s.GetFields()))
	for key, value := range s.GetFields() {
		fields[key] = valueOf(value)
	}
	return fields
}

func valueOf(value *structpb.Value) any {
	switch kind := value.GetKind().(type) {
	case *structpb.Value_StructValue:
		return objectOf(kind.StructValue)
	case *structpb.Value_ListValue:
		elements := make([]any, 0, len(kind.ListValue.GetValues()))
		for _, element := range kind.ListValue.GetValues() {
			elements = append(elements, valueOf(element))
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
