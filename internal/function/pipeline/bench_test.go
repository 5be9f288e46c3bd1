// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package pipeline

import (
	"crypto/sha256"
	"fmt"
	"strconv"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/sample"
)

const benchSteps = 3

// BenchmarkMessages compares this package's encoding with that of the protobuf library, for a run
// of three steps with six resources. Each encodes the observed resources, tags each request with a
// hash, passes on each response's desired state, and ends with a decoded one.
//
//	make bench BENCH=libraries | grep ^figure
func BenchmarkMessages(b *testing.B) {
	observed, desired := map[string]*unstructured.Unstructured{}, map[string]*unstructured.Unstructured{}
	for i := range 6 {
		name := strconv.Itoa(i)
		observed[name] = sample.Managed()
		desired[name] = sample.Managed()
		delete(desired[name].Object, "status")
	}
	want, err := benchState(desired, libraryStruct)
	if err != nil {
		b.Fatal(err)
	}
	response, err := proto.Marshal(&fnv1.RunFunctionResponse{Desired: want})
	if err != nil {
		b.Fatal(err)
	}

	took := func(name string, run func(map[string]*unstructured.Unstructured, []byte) (*fnv1.State, error)) (milliseconds float64) {
		b.Run(name, func(b *testing.B) {
			var got *fnv1.State
			for b.Loop() {
				if got, err = run(observed, response); err != nil {
					b.Fatal(err)
				}
			}
			if !proto.Equal(got, want) {
				b.Fatal("the run did not return the function's desired state")
			}
			milliseconds = b.Elapsed().Seconds() * 1000 / float64(b.N)
		})
		fmt.Printf("figure pipeline_messages_%s=%.3g ms\n", name, milliseconds)
		return milliseconds
	}
	ours := took("crosswatch", runPreEncoded)
	library := took("library", runWithLibrary)
	fmt.Printf("figure pipeline_messages_ratio=%.2g x\n", ours/library)
}

func runPreEncoded(objects map[string]*unstructured.Unstructured, response []byte) (*fnv1.State, error) {
	observed, err := benchState(objects, AsVersionedStruct)
	if err != nil {
		return nil, err
	}
	desired := &fnv1.State{}
	for range benchSteps {
		if _, err := NewRequest(&fnv1.RunFunctionRequest{Observed: observed, Desired: desired}); err != nil {
			return nil, err
		}
		resp, err := NewResponse(response)
		if err != nil {
			return nil, err
		}
		desired = resp.Message().GetDesired()
	}
	return decodeObjects(desired)
}

func runWithLibrary(objects map[string]*unstructured.Unstructured, response []byte) (*fnv1.State, error) {
	observed, err := benchState(objects, libraryStruct)
	if err != nil {
		return nil, err
	}
	desired := &fnv1.State{}
	for range benchSteps {
		request, err := proto.MarshalOptions{Deterministic: true}.Marshal(&fnv1.RunFunctionRequest{Observed: observed, Desired: desired})
		if err != nil {
			return nil, err
		}
		sha256.New().Write(request)
		resp := &fnv1.RunFunctionResponse{}
		if err := proto.Unmarshal(response, resp); err != nil {
			return nil, err
		}
		desired = resp.GetDesired()
	}
	return desired, nil
}

func libraryStruct(obj *unstructured.Unstructured) (*structpb.Struct, error) {
	return structpb.NewStruct(obj.Object)
}

func benchState(objects map[string]*unstructured.Unstructured, convert func(*unstructured.Unstructured) (*structpb.Struct, error)) (*fnv1.State, error) {
	state := &fnv1.State{Resources: map[string]*fnv1.Resource{}}
	for name, obj := range objects {
		content, err := convert(obj)
		if err != nil {
			return nil, err
		}
		state.Resources[name] = &fnv1.Resource{Resource: content}
	}
	return state, nil
}
