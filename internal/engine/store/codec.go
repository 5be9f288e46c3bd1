// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	_ "embed"
	"fmt"
	"math"
	"reflect"

	"github.com/fxamacker/cbor/v2"
	"github.com/klauspost/compress/s2"
	"k8s.io/apimachinery/pkg/util/json"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
)

// dictionarySamples holds fields that most XRs and composed resources have. They make up most of a
// small object, but rarely repeat within it. The samples affect only the compression ratio.
//
//go:embed dictionary.json
var dictionarySamples []byte

// A codec serializes unstructured content as CBOR, compressed with S2. Unlike JSON, CBOR preserves
// the difference between int64 and float64. Equal content has equal encodings, which never leave
// the process. A codec is safe for concurrent use.
type codec struct {
	encoder    cbor.EncMode
	decoder    cbor.DecMode
	dictionary *s2.Dict
}

var entryCodec = newCodec()

func newCodec() codec {
	encoder, err := cbor.EncOptions{Sort: cbor.SortBytewiseLexical}.EncMode()
	utilruntime.Must(err)
	decoder, err := cbor.DecOptions{
		DefaultMapType: reflect.TypeFor[map[string]any](),
		IntDec:         cbor.IntDecConvertSignedOrFail,
		// The decoder must accept every object that the API server can send.
		UTF8:             cbor.UTF8DecodeInvalid,
		MaxNestedLevels:  math.MaxUint16,
		MaxArrayElements: math.MaxInt32,
		MaxMapPairs:      math.MaxInt32,
	}.DecMode()
	utilruntime.Must(err)

	var samples []any
	utilruntime.Must(json.Unmarshal(dictionarySamples, &samples))
	dictionary, err := encoder.Marshal(samples)
	utilruntime.Must(err)
	return codec{encoder: encoder, decoder: decoder, dictionary: s2.MakeDict(dictionary, nil)}
}

func (c codec) encode(content map[string]any) (string, error) {
	plain, err := c.encoder.Marshal(content)
	if err != nil {
		return "", err
	}
	return string(c.dictionary.Encode(nil, plain)), nil
}

// decode panics unless encode produced the data. Treating a corrupt object as missing could delete
// the resources that are derived from it.
func (c codec) decode(data string) map[string]any {
	var content map[string]any
	plain, err := c.dictionary.Decode(nil, []byte(data))
	if err == nil {
		err = c.decoder.Unmarshal(plain, &content)
	}
	if err != nil {
		panic(fmt.Errorf("cannot decode a cached object: %w", err))
	}
	return content
}
