// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package dependency

import "math/bits"

// A table is a hash table that assigns each row a stable, nonzero ID, reused after the row is
// removed. IDs keep the tracker small: they take four bytes, and the garbage collector does not
// scan them.
//
// It uses linear hashing with chaining. Buckets are split and merged one at a time to maintain one
// to two rows per bucket, so adding and removing take constant time. A Go map would store every key
// a second time.
type table[T any] struct {
	rows    pages[T]
	links   pages[uint32] // per row: the next row in its bucket or in the free list
	buckets pages[uint32] // head of each bucket's chain
	free    uint32        // head of the free list
	size    int

	// hash hashes a row's key.
	hash func(*T) uint64
}

// perBucket is the maximum load factor.
const perBucket = 2

func newTable[T any](hash func(*T) uint64) table[T] {
	t := table[T]{hash: hash}
	t.rows.grow() // reserve ID zero
	t.links.grow()
	t.buckets.grow()
	return t
}

// at returns a pointer that is valid until the row is removed.
func (t *table[T]) at(n uint32) *T {
	return t.rows.at(n)
}

// find returns the ID of the matching row, or zero.
func (t *table[T]) find(hash uint64, equals func(*T) bool) uint32 {
	n := *t.buckets.at(t.bucket(hash))
	for n != 0 && !equals(t.rows.at(n)) {
		n = *t.links.at(n)
	}
	return n
}

// add inserts a row, which must not exist yet, and returns its ID.
func (t *table[T]) add(value T) uint32 {
	n := t.free
	if n == 0 {
		n = t.rows.grow()
		t.links.grow()
	} else {
		t.free = *t.links.at(n)
	}
	*t.rows.at(n) = value
	t.chain(n)
	t.size++
	if t.size > perBucket*int(t.buckets.len) {
		t.split()
	}
	return n
}

func (t *table[T]) remove(n uint32) {
	row := t.rows.at(n)
	link := t.buckets.at(t.bucket(t.hash(row)))
	for *link != n {
		if *link == 0 {
			panic("dependency: removed a row that is not in the table")
		}
		link = t.links.at(*link)
	}
	*link = *t.links.at(n)

	var zero T
	*row = zero
	*t.links.at(n) = t.free
	t.free = n
	t.size--
	if t.buckets.len > 1 && t.size < int(t.buckets.len) {
		t.join()
	}
}

// bucket maps a hash to a bucket by its low bits. Buckets that have not been split yet use one bit
// fewer.
func (t *table[T]) bucket(hash uint64) uint32 {
	mask := uint32(1)<<bits.Len32(t.buckets.len-1) - 1
	if b := uint32(hash) & mask; b < t.buckets.len {
		return b
	}
	return uint32(hash) & (mask >> 1)
}

func (t *table[T]) chain(n uint32) {
	first := t.buckets.at(t.bucket(t.hash(t.rows.at(n))))
	*t.links.at(n) = *first
	*first = n
}

// split adds a bucket and rehashes its parent's rows.
func (t *table[T]) split() {
	last := t.buckets.grow()
	t.redistribute(parentBucket(last))
}

// join merges the last bucket into its parent.
func (t *table[T]) join() {
	last := t.buckets.len - 1
	n := *t.buckets.at(last)
	t.buckets.shrink()
	t.redistributeFrom(n)
}

func (t *table[T]) redistribute(bucket uint32) {
	first := t.buckets.at(bucket)
	n := *first
	*first = 0
	t.redistributeFrom(n)
}

func (t *table[T]) redistributeFrom(n uint32) {
	for n != 0 {
		next := *t.links.at(n)
		t.chain(n)
		n = next
	}
}

// parentBucket returns the bucket that this one was split from, by clearing the highest bit.
func parentBucket(bucket uint32) uint32 {
	return bucket &^ (1 << (bits.Len32(bucket) - 1))
}

// pages is a list allocated in fixed-size pages, so its elements never move.
type pages[T any] struct {
	pages []*[pageLen]T
	len   uint32
}

const pageLen = 64

func (p *pages[T]) at(i uint32) *T {
	return &p.pages[i/pageLen][i%pageLen]
}

// grow appends a zero value and returns its index.
func (p *pages[T]) grow() uint32 {
	i := p.len
	if int(i/pageLen) == len(p.pages) {
		p.pages = append(p.pages, new([pageLen]T))
	}
	p.len++
	return i
}

// shrink removes the last element.
func (p *pages[T]) shrink() {
	p.len--
	var zero T
	*p.at(p.len) = zero
	if p.len%pageLen == 0 {
		last := len(p.pages) - 1
		p.pages[last] = nil
		p.pages = p.pages[:last]
	}
}
