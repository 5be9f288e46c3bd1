// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package store

import (
	"bytes"
	"fmt"
	"io"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/tools/cache"
)

// limitingSerializer is the dynamic client's JSON serializer, made safe from objects that exceed
// the limits. Watch events can contain placeholders. Other responses never do, because their
// callers may write the object back.
type limitingSerializer struct {
	runtime.NegotiatedSerializer

	limits limits
}

// SupportedMediaTypes implements runtime.NegotiatedSerializer.
func (s limitingSerializer) SupportedMediaTypes() []runtime.SerializerInfo {
	info, _ := runtime.SerializerInfoForMediaType(s.NegotiatedSerializer.SupportedMediaTypes(), runtime.ContentTypeJSON)
	stream := *info.StreamSerializer
	stream.Framer = limitingFramer{stream.Framer, s.limits}
	stream.Serializer = eventSerializer{stream.Serializer}
	info.Serializer = trimmingSerializer{objectSerializer{info.Serializer}}
	info.StreamSerializer = &stream
	return []runtime.SerializerInfo{info}
}

type limitingFramer struct {
	runtime.Framer

	limits limits
}

// NewFrameReader implements runtime.Framer.
func (f limitingFramer) NewFrameReader(body io.ReadCloser) io.ReadCloser {
	return &eventReader{Closer: body, events: newScanner(body), limits: f.limits}
}

// An eventReader returns one watch event per frame, with the limits applied to its object. A frame
// is the event's type, a space and the object, so that eventSerializer need not parse it again.
type eventReader struct {
	io.Closer

	events scanner
	limits limits
	rest   []byte // of the current frame
}

// Read returns io.ErrShortBuffer until it reaches the end of a frame.
func (r *eventReader) Read(p []byte) (int, error) {
	if len(r.rest) == 0 {
		if _, err := r.events.peek(); err != nil {
			return 0, err
		}
		event, err := r.events.fields()
		if err != nil {
			return 0, err
		}
		r.rest = fmt.Appendf(nil, "%s %s", event["type"].text(), r.limits.apply(event["object"], ""))
	}
	n := copy(p, r.rest)
	r.rest = r.rest[n:]
	if len(r.rest) > 0 {
		return n, io.ErrShortBuffer
	}
	r.rest = nil
	return n, nil
}

// An eventSerializer decodes the frames of an eventReader.
type eventSerializer struct{ runtime.Serializer }

// Decode implements runtime.Decoder. The caller validates the event's type, and decodes its object.
func (eventSerializer) Decode(frame []byte, _ *schema.GroupVersionKind, into runtime.Object) (runtime.Object, *schema.GroupVersionKind, error) {
	event, ok := into.(*metav1.WatchEvent)
	if !ok {
		return nil, nil, fmt.Errorf("cannot decode a watch event into a %T", into)
	}
	eventType, object, _ := bytes.Cut(frame, []byte(" "))
	event.Type = string(eventType)
	event.Object.Raw = bytes.Clone(object) // The caller reuses the frame.
	return event, nil, nil
}

// An objectSerializer parses an unstructured object once. The embedded serializer parses it three
// times: to find its kind, to find its end, and to decode it.
type objectSerializer struct{ runtime.Serializer }

// Decode implements runtime.Decoder. It leaves lists, a Status and errors to the embedded serializer.
func (s objectSerializer) Decode(data []byte, defaults *schema.GroupVersionKind, into runtime.Object) (runtime.Object, *schema.GroupVersionKind, error) {
	obj, isObject := into.(*unstructured.Unstructured)
	if into == nil {
		obj = &unstructured.Unstructured{}
		isObject = true
	}
	if isObject && obj.UnmarshalJSON(data) == nil {
		if kind := obj.GroupVersionKind(); kind.Version != "" && kind.Kind != "Status" {
			return obj, &kind, nil
		}
	}
	return s.Serializer.Decode(data, defaults, into)
}

// A trimmingSerializer decodes an object or a list, if necessary without the managed fields entries
// that cannot be decoded. If that does not help, its *UnreadableError names the object.
type trimmingSerializer struct{ runtime.Serializer }

// Decode implements runtime.Decoder.
func (s trimmingSerializer) Decode(data []byte, defaults *schema.GroupVersionKind, into runtime.Object) (runtime.Object, *schema.GroupVersionKind, error) {
	obj, kind, err := s.Serializer.Decode(data, defaults, into)
	if err == nil {
		return obj, kind, nil
	}
	response, scanErr := newScanner(bytes.NewReader(data)).fields()
	if scanErr != nil {
		return obj, kind, err
	}
	kindName := response["kind"].text()
	items := response["items"].elements()
	for i := range items {
		if items[i], err = trim(items[i].fields(), strings.TrimSuffix(kindName, "List")); err != nil {
			return nil, nil, err
		}
	}
	var trimmed rawValue
	if len(items) > 0 {
		response["items"] = rawArray(items)
		trimmed = rawObject(response)
	} else if trimmed, err = trim(response, kindName); err != nil {
		return nil, nil, err
	}
	return s.Serializer.Decode(trimmed.data, defaults, into)
}

func trim(object map[string]rawValue, kind string) (rawValue, error) {
	dropUndecodableEntries(object)
	trimmed := rawObject(object)
	if problem := (limits{}).problem(trimmed); problem != "" {
		metadata := object["metadata"].fields()
		return rawValue{}, &UnreadableError{Kind: kind, Name: cache.NewObjectName(metadata["namespace"].text(), metadata["name"].text()), Problem: problem}
	}
	return trimmed, nil
}
