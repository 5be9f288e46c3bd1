// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package queue

import (
	"container/list"
	"iter"
)

// A rotation holds one queue for each key, in the order in which they are served. The zero value is empty.
type rotation[K comparable, Q any] struct {
	order list.List // of *Q, least recently served first
	byKey map[K]*list.Element
}

func (r *rotation[K, Q]) isEmpty() bool { return r.order.Len() == 0 }

// queue returns the key's queue. If there is none, it adds an empty one at the back.
func (r *rotation[K, Q]) queue(key K) *Q {
	if r.byKey == nil {
		r.byKey = map[K]*list.Element{}
	}
	if r.byKey[key] == nil {
		r.byKey[key] = r.order.PushBack(new(Q))
	}
	return r.byKey[key].Value.(*Q)
}

// find returns the key's queue, or nil.
func (r *rotation[K, Q]) find(key K) *Q {
	if r.byKey[key] == nil {
		return nil
	}
	return r.byKey[key].Value.(*Q)
}

// queues yields the least recently served queue first. The caller may remove the current one.
func (r *rotation[K, Q]) queues() iter.Seq[*Q] {
	return func(yield func(*Q) bool) {
		for e := r.order.Front(); e != nil; {
			next := e.Next()
			if !yield(e.Value.(*Q)) {
				return
			}
			e = next
		}
	}
}

// moveToBack records that the key's queue, which must exist, has been served.
func (r *rotation[K, Q]) moveToBack(key K) { r.order.MoveToBack(r.byKey[key]) }

// remove drops the key's queue, which must exist.
func (r *rotation[K, Q]) remove(key K) {
	r.order.Remove(r.byKey[key])
	delete(r.byKey, key)
}
