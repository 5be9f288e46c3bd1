// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package functions

import (
	"slices"
	"sync"
	"sync/atomic"

	"google.golang.org/protobuf/proto"
	"k8s.io/apimachinery/pkg/types"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
)

// callLog counts calls per XR and, unless countOnly is set, records their requests.
type callLog struct {
	countOnly atomic.Bool

	mu       sync.Mutex
	count    map[types.NamespacedName]int                        // guarded by mu
	recorded map[types.NamespacedName][]*fnv1.RunFunctionRequest // guarded by mu
}

func (l *callLog) record(req *fnv1.RunFunctionRequest) {
	var copied *fnv1.RunFunctionRequest
	if !l.countOnly.Load() {
		copied = proto.CloneOf(req)
	}
	xr := XR(req)
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.count == nil {
		l.count, l.recorded = map[types.NamespacedName]int{}, map[types.NamespacedName][]*fnv1.RunFunctionRequest{}
	}
	l.count[xr]++
	if copied != nil {
		l.recorded[xr] = append(l.recorded[xr], copied)
	}
}

func (l *callLog) calls(xr types.NamespacedName) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.count[xr]
}

func (l *callLog) total() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	sum := 0
	for _, calls := range l.count {
		sum += calls
	}
	return sum
}

// requests copies the list; the requests themselves are shared and never change.
func (l *callLog) requests(xr types.NamespacedName) []*fnv1.RunFunctionRequest {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.recorded[xr])
}

func (l *callLog) reset() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.count, l.recorded = nil, nil
}

// XR returns the name of the request's XR. The namespace is empty for a cluster-scoped XR.
func XR(req *fnv1.RunFunctionRequest) types.NamespacedName {
	metadata := req.GetObserved().GetComposite().GetResource().GetFields()["metadata"].GetStructValue().GetFields()
	return types.NamespacedName{
		Namespace: metadata["namespace"].GetStringValue(),
		Name:      metadata["name"].GetStringValue(),
	}
}
