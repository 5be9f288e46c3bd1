// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xpkg

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"
)

const (
	maxCacheBytes = 1024 * mib
	// cachePrefix starts every file name, so that eviction ignores unrelated files. Change it when
	// the format changes.
	cachePrefix = "xpkg1-"

	fileIndex   = "index"
	fileObjects = "objects"
	fileDigest  = "digest"
)

// diskCache stores files by image reference. Files are replaced atomically and a missing file is a
// cache miss, so concurrent use needs no lock.
type diskCache struct {
	dir      string
	maxBytes int64
}

func (c diskCache) path(ref Reference, file string) string {
	return filepath.Join(c.dir, fmt.Sprintf("%s%x.%s", cachePrefix, sha256.Sum256([]byte(ref.String())), file))
}

// withTemp calls use with a temporary file.
func (c diskCache) withTemp(use func(*os.File) error) error {
	err := os.MkdirAll(c.dir, 0o700)
	var f *os.File
	if err == nil {
		f, err = os.CreateTemp(c.dir, cachePrefix+"*.tmp")
	}
	if err == nil {
		defer os.Remove(f.Name())
		defer f.Close()
		err = use(f)
	}
	// The random file name would change the condition message at every retry.
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		return fmt.Errorf("cannot write to the package cache %s: %w; check --xpkg-cache-dir and its volume", c.dir, failed.Err)
	}
	return err
}

func (c diskCache) write(ref Reference, file string, write func(io.Writer) error) error {
	return c.withTemp(func(f *os.File) error {
		if err := write(f); err != nil {
			return err
		}
		if err := f.Sync(); err != nil {
			return err
		}
		return os.Rename(f.Name(), c.path(ref, file))
	})
}

func (c diskCache) put(ref Reference, file string, value any) error {
	return c.write(ref, file, func(w io.Writer) error { return json.NewEncoder(w).Encode(value) })
}

func (c diskCache) get(ref Reference, file string, value any) bool {
	c.touch(ref, file)
	data, err := os.ReadFile(c.path(ref, file))
	return err == nil && json.Unmarshal(data, value) == nil
}

// touch postpones the file's eviction.
func (c diskCache) touch(ref Reference, file string) {
	_ = os.Chtimes(c.path(ref, file), time.Time{}, time.Now())
}

// lookup returns the index of a completely cached package, or nil.
func (c diskCache) lookup(ref Reference) *index {
	x := &index{}
	c.touch(ref, fileObjects)
	info, err := os.Stat(c.path(ref, fileObjects))
	if err != nil || !c.get(ref, fileIndex, x) || info.Size() != int64(x.Size) {
		return nil
	}
	return x
}

// evict deletes the least recently used files beyond the size limit, including temporary files left
// by a crash. It spares files that a running pull may be using. The next call retries failures.
func (c diskCache) evict() {
	paths, _ := filepath.Glob(filepath.Join(c.dir, cachePrefix+"*"))
	files := make([]fs.FileInfo, 0, len(paths))
	for _, path := range paths {
		if info, err := os.Stat(path); err == nil {
			files = append(files, info)
		}
	}
	slices.SortFunc(files, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	var size int64
	for _, f := range files {
		size += f.Size()
		if size > c.maxBytes && time.Since(f.ModTime()) > pullTimeout {
			os.Remove(filepath.Join(c.dir, f.Name()))
		}
	}
}
