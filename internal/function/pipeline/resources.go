// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package pipeline

import (
	"crypto/sha256"
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
)

// Resources is the encoded result of a requirement. It is immutable, so that any number of requests
// can include it without copying or hashing it again.
type Resources struct {
	encoded []byte // an fnv1.Resources
	digest  [sha256.Size]byte
}

// EncodeResource encodes one required object, without modifying or retaining it.
func EncodeResource(obj *unstructured.Unstructured) (*Resources, error) {
	s, err := AsVersionedStruct(obj)
	if err != nil {
		return nil, err
	}
	encoded, err := proto.Marshal(&fnv1.Resources{Items: []*fnv1.Resource{{Resource: s}}})
	if err != nil {
		return nil, fmt.Errorf("cannot encode %s %q: %w", obj.GetKind(), obj.GetName(), err)
	}
	return &Resources{encoded: encoded, digest: sha256.Sum256(encoded)}, nil
}

// JoinResources concatenates results of EncodeResource. It hashes only their digests.
func JoinResources(objects []*Resources) *Resources {
	if len(objects) == 1 {
		return objects[0]
	}
	size := 0
	for _, obj := range objects {
		size += obj.Size()
	}
	encoded := make([]byte, 0, size)
	digests := make([]byte, 0, 1+len(objects)*sha256.Size)
	// No message starts with a zero byte, so a list never has the digest of an object.
	digests = append(digests, 0)
	for _, obj := range objects {
		encoded = append(encoded, obj.encoded...)
		digests = append(digests, obj.digest[:]...)
	}
	return &Resources{encoded: encoded, digest: sha256.Sum256(digests)}
}

// Size returns the encoded size in bytes.
func (r *Resources) Size() int { return len(r.encoded) }

// Numbers of the fields of RunFunctionRequest that map requirement names to Resources.
const (
	requestExtraResources    = 6
	requestRequiredResources = 8
)

// header returns the bytes that precede the item's resources in a request: the start of a map
// entry, up to the length of its value.
func (it item) header() []byte {
	number := protowire.Number(requestRequiredResources)
	if field(it.requirement) == fieldExtraResources {
		number = requestExtraResources
	}
	entry := protowire.AppendString(protowire.AppendTag(nil, entryKey, protowire.BytesType), it.requirement.Name)
	entry = protowire.AppendVarint(protowire.AppendTag(entry, entryValue, protowire.BytesType), uint64(it.resources.Size()))
	header := protowire.AppendVarint(protowire.AppendTag(nil, number, protowire.BytesType), uint64(len(entry)+it.resources.Size()))
	return append(header, entry...)
}
