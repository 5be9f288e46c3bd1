// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package pipeline

import (
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
)

// Numbers of the fields that lead from a RunFunctionResponse to the object of a desired resource.
const (
	responseDesired = 2
	stateResources  = 2
	resourceObject  = 1
)

// parseDesired decodes a State, but only validates and sorts the objects of its composed resources.
// The next step needs them encoded, and the operator reads only those of the last step.
func parseDesired(encoded []byte) (*fnv1.State, error) {
	state := &fnv1.State{Resources: map[string]*fnv1.Resource{}}
	merge := proto.UnmarshalOptions{Merge: true}
	for len(encoded) > 0 {
		_, _, size := protowire.ConsumeField(encoded)
		if size < 0 {
			return nil, protowire.ParseError(size)
		}
		var err error
		if entry, other, isResource := cutField(encoded[:size], stateResources); isResource {
			err = addResource(state, entry)
		} else {
			err = merge.Unmarshal(other, state)
		}
		if err != nil {
			return nil, err
		}
		encoded = encoded[size:]
	}
	return state, nil
}

// addResource adds an encoded entry of State.Resources to the state.
func addResource(state *fnv1.State, entry []byte) error {
	value, key, _ := cutField(entry, entryValue)
	object, rest, hasObject := cutField(value, resourceObject)
	sorted, err := sortStruct(object)
	if err != nil {
		return err
	}
	withoutObject := append(appendField(nil, entryValue, rest), key...)
	single := &fnv1.State{}
	if err := proto.Unmarshal(appendField(nil, stateResources, withoutObject), single); err != nil {
		return err
	}
	for name, resource := range single.GetResources() {
		if hasObject {
			resource.Resource = encodedStruct(sorted)
		}
		state.Resources[name] = resource
	}
	return nil
}

func appendField(message []byte, number protowire.Number, content []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(message, number, protowire.BytesType), content)
}

// decodeObjects returns a copy of a result of parseDesired in which all objects are readable.
func decodeObjects(desired *fnv1.State) (*fnv1.State, error) {
	encoded, err := proto.Marshal(&fnv1.State{Resources: desired.GetResources()})
	if err != nil {
		return nil, fmt.Errorf("cannot encode the desired resources: %w", err)
	}
	decoded := &fnv1.State{}
	if err := proto.Unmarshal(encoded, decoded); err != nil {
		return nil, fmt.Errorf("cannot decode the desired resources: %w", err)
	}
	decoded.Composite = desired.GetComposite()
	return decoded, nil
}
