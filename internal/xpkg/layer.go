// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xpkg

import (
	"archive/tar"
	"bufio"
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/klauspost/compress/zstd"
)

const (
	layerAnnotation = "io.crossplane.xpkg"
	// maxLayers limits the layers that are searched for package.yaml, each of which costs a request.
	// Crossplane 2.1 has the same limit.
	maxLayers = 256
	// maxLayerBytes limits the uncompressed layers that are searched for package.yaml, in total.
	// They may include a provider's binary.
	maxLayerBytes = 2048 * mib
	maxZstdWindow = 32 * mib
)

// extract writes the image's package.yaml to out. The output is valid only if extract succeeds.
func (r *Repository) extract(ctx context.Context, digest string, out io.Writer) error {
	layers, err := r.Layers(ctx, digest)
	if err != nil {
		return err
	}
	if i := slices.IndexFunc(layers, func(l v1.Descriptor) bool { return l.Annotations[layerAnnotation] == "base" }); i >= 0 {
		layers = layers[i : i+1]
	}
	if len(layers) > maxLayers {
		return fmt.Errorf("%w: the image has %d layers, and the limit is %d; merge layers, or annotate the one that has package.yaml with %s=base",
			ErrInvalid, len(layers), maxLayers, layerAnnotation)
	}
	search := layerSearch{out: out, archive: limitedReader{
		remaining: maxLayerBytes,
		exceeded:  fmt.Errorf("the layers are larger than %d MiB", maxLayerBytes/mib),
	}}
	// The topmost layer that has or deletes the file decides, so lower layers are not downloaded.
	for i := len(layers) - 1; i >= 0 && !search.deleted; i-- {
		blob, err := r.open(ctx, layers[i].Digest)
		if err != nil {
			return err
		}
		err = search.readLayer(bufio.NewReader(blob))
		blob.Close()
		if err != nil {
			return layerError(layers[i].Digest, err)
		}
		if search.found {
			return nil
		}
	}
	return fmt.Errorf("%w: the image has no package.yaml", ErrInvalid)
}

// layerError blames the package unless the registry or the local disk failed.
func layerError(digest v1.Hash, err error) error {
	switch {
	case errors.Is(err, ErrUnavailable), errors.As(err, new(*fs.PathError)):
		return fmt.Errorf("layer %s: %w", digest, err)
	case errors.Is(err, io.ErrUnexpectedEOF):
		return fmt.Errorf("%w: layer %s is truncated", ErrInvalid, digest)
	}
	return fmt.Errorf("%w: layer %s: %w", ErrInvalid, digest, err)
}

// layerSearch looks for package.yaml in a sequence of layers.
type layerSearch struct {
	out            io.Writer
	archive        limitedReader
	found, deleted bool
}

func (s *layerSearch) readLayer(blob *bufio.Reader) error {
	archive, err := decompress(blob)
	if err != nil {
		return err
	}
	defer archive.Close()
	s.archive.Reader = archive
	if err := s.readArchive(tar.NewReader(&s.archive)); err != nil {
		return err
	}
	// Reading to the end checks the digest.
	_, err = io.Copy(io.Discard, io.MultiReader(&s.archive, blob))
	return err
}

func (s *layerSearch) readArchive(files *tar.Reader) error {
	for {
		file, err := files.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		switch path.Join("/", file.Name) {
		case "/.wh.package.yaml", "/.wh..wh..opq":
			s.deleted = true
		case "/package.yaml":
			if file.Size > maxPackageBytes {
				return fmt.Errorf("package.yaml is larger than %d MiB", maxPackageBytes/mib)
			}
			s.found = true
			_, err := io.Copy(s.out, files)
			return err
		}
	}
}

// decompress detects the compression from the content, because media types are often wrong. Unlike
// the registry library, it limits the memory that a zstd frame can request.
func decompress(blob *bufio.Reader) (io.ReadCloser, error) {
	magic, err := blob.Peek(4)
	switch {
	case err != nil && !errors.Is(err, io.EOF):
		return nil, err
	case bytes.HasPrefix(magic, []byte{0x1f, 0x8b}):
		return gzip.NewReader(blob)
	case bytes.Equal(magic, []byte{0x28, 0xb5, 0x2f, 0xfd}):
		decoder, err := zstd.NewReader(blob, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(maxZstdWindow))
		if err != nil {
			return nil, err
		}
		return decoder.IOReadCloser(), nil
	}
	return io.NopCloser(blob), nil
}
