// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package identity

import (
	"math"

	"google.golang.org/protobuf/types/known/structpb"
)

// toMap converts a Struct to unstructured content. The result is never nil.
func toMap(s *structpb.Struct) map[string]any {
	out := make(map[string]any, len(s.GetFields()))
	for name, value := range s.GetFields() {
		out[name] = toValue(value)
	}
	return out
}

func toValue(v *structpb.Value) any {
	switch kind := v.GetKind().(type) {
	case *structpb.Value_BoolValue:
		return kind.BoolValue
	case *structpb.Value_StringValue:
		return kind.StringValue
	case *structpb.Value_NumberValue:
		return toNumber(kind.NumberValue)
	case *structpb.Value_StructValue:
		return toMap(kind.StructValue)
	case *structpb.Value_ListValue:
		out := make([]any, 0, len(kind.ListValue.GetValues()))
		for _, item := range kind.ListValue.GetValues() {
			out = append(out, toValue(item))
		}
		return out
	}
	return nil
}

// toNumber converts whole numbers to int64. A Struct has only floats, which integer fields reject.
func toNumber(f float64) any {
	if f == math.Trunc(f) && math.Abs(f) < 1<<63 {
		return int64(f)
	}
	return structpb.NewNumberValue(f).AsInterface() // JSON has no NaN or infinity: they become strings.
}
