// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package dependency

import "slices"

// A set stores sorted IDs in non-empty chunks. A large set uses little more than four bytes per ID,
// and an update moves at most one chunk. The zero value is empty.
type set[N ~uint32] struct {
	chunks [][]N
}

// chunkLen is the maximum number of IDs in a chunk.
const chunkLen = 512

// add reports whether the number is new.
func (s *set[N]) add(n N) bool {
	if len(s.chunks) == 0 {
		s.chunks = [][]N{{n}}
		return true
	}
	i := s.chunkOf(n)
	at, had := slices.BinarySearch(s.chunks[i], n)
	switch {
	case had:
		return false
	case len(s.chunks[i]) < chunkLen:
		s.chunks[i] = slices.Insert(s.chunks[i], at, n)
	case at == chunkLen && i == len(s.chunks)-1:
		// IDs mostly arrive in ascending order, so start a new chunk instead of splitting.
		s.chunks = append(s.chunks, []N{n})
	default:
		s.split(i)
		return s.add(n)
	}
	return true
}

// remove reports whether n was present.
func (s *set[N]) remove(n N) bool {
	if len(s.chunks) == 0 {
		return false
	}
	i := s.chunkOf(n)
	at, had := slices.BinarySearch(s.chunks[i], n)
	if !had {
		return false
	}
	s.chunks[i] = slices.Delete(s.chunks[i], at, at+1)
	s.compact(i)
	return true
}

// each visits the IDs >= start in order, until visit returns false.
func (s *set[N]) each(start N, visit func(N) bool) {
	if len(s.chunks) == 0 {
		return
	}
	i := s.chunkOf(start)
	at, _ := slices.BinarySearch(s.chunks[i], start)
	for ; i < len(s.chunks); i++ {
		for _, n := range s.chunks[i][at:] {
			if !visit(n) {
				return
			}
		}
		at = 0
	}
}

func (s *set[N]) len() int {
	n := 0
	for _, chunk := range s.chunks {
		n += len(chunk)
	}
	return n
}

// only returns the number if there is just one.
func (s *set[N]) only() (N, bool) {
	if len(s.chunks) == 1 && len(s.chunks[0]) == 1 {
		return s.chunks[0][0], true
	}
	return 0, false
}

// chunkOf returns where a number belongs: the last chunk that does not begin
// after it, or the first.
func (s *set[N]) chunkOf(n N) int {
	i, found := slices.BinarySearchFunc(s.chunks, n, func(chunk []N, n N) int {
		return int(int64(chunk[0]) - int64(n))
	})
	if found || i == 0 {
		return i
	}
	return i - 1
}

// split halves a full chunk.
func (s *set[N]) split(i int) {
	chunk := s.chunks[i]
	s.chunks = slices.Insert(s.chunks, i+1, slices.Clone(chunk[chunkLen/2:]))
	s.chunks[i] = slices.Clone(chunk[:chunkLen/2])
}

// compact frees a chunk's unused memory after a removal.
func (s *set[N]) compact(i int) {
	chunk := s.chunks[i]
	if len(chunk) == 0 {
		s.chunks = slices.Delete(s.chunks, i, i+1)
		return
	}
	joined := s.join(i)
	if !joined && i > 0 {
		joined = s.join(i - 1)
	}
	if !joined && len(chunk) < cap(chunk)/4 {
		s.chunks[i] = slices.Clone(chunk)
	}
}

// join merges chunks i and i+1 if they are small, and reports whether it did.
func (s *set[N]) join(i int) bool {
	if i+1 == len(s.chunks) || len(s.chunks[i])+len(s.chunks[i+1]) > chunkLen/2 {
		return false
	}
	s.chunks[i] = append(s.chunks[i], s.chunks[i+1]...)
	s.chunks = slices.Delete(s.chunks, i+1, i+2)
	return true
}
