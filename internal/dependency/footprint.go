// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package dependency

import (
	"unsafe"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// bytesLocked estimates the tracker's heap usage.
func (t *Tracker) bytesLocked() int {
	return t.records.table.bytes() + t.records.bytes + t.index.bytes()
}

func (x *index) bytes() int {
	return x.names.allBytes() + x.labels.allBytes() + x.kinds.allBytes() + x.entries.bytes() + x.pairs.bytes()
}

func (t *stringTable) allBytes() int {
	return t.table.bytes() + t.uses.bytes() + t.bytes
}

func (k *kinds) allBytes() int {
	return k.table.bytes() + k.bytes + cap(k.stats)*int(unsafe.Sizeof(KindStats{})) + k.dependents.bytes()
}

func gvkBytes(gvk schema.GroupVersionKind) int {
	return allocated(len(gvk.Group)) + allocated(len(gvk.Version)) + allocated(len(gvk.Kind))
}

func (x *entries) bytes() int {
	return x.table.bytes() + x.holders.bytes()
}

func (p *pairs) bytes() int {
	const mapEntryBytes = 14 // per map entry
	return p.table.bytes() + p.selectors.bytes() + len(p.byEntry)*mapEntryBytes
}

// bytes assumes one chunk per set and some spare capacity per ID.
func (g *groups[N]) bytes() int {
	const (
		chunkBytes  = 28
		numberBytes = 5
	)
	return g.sets.bytes() + (int(g.sets.len)-len(g.spare))*chunkBytes + g.inSets*numberBytes
}

func (t *table[T]) bytes() int {
	return t.rows.bytes() + t.links.bytes() + t.buckets.bytes()
}

func (p *pages[T]) bytes() int {
	var page [pageLen]T
	return len(p.pages)*int(unsafe.Sizeof(page)) + cap(p.pages)*int(unsafe.Sizeof(&page))
}

func (r *record) bytes() int {
	bytes := 0
	for _, list := range r.lists() {
		bytes += list.bytes()
	}
	if r.pending != nil {
		bytes += allocated(int(unsafe.Sizeof(pending{})))
	}
	return bytes
}

func (l *depList) bytes() int {
	return allocated(cap(l.composed)*int(unsafe.Sizeof(entryID(0)))) +
		allocated(cap(l.required)*int(unsafe.Sizeof(requirement{})))
}

// allocated rounds a size up to approximate Go's allocation size classes.
func allocated(bytes int) int {
	step := 16
	if bytes <= 32 {
		step = 8
	}
	return (bytes + step - 1) / step * step
}
