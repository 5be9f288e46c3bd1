// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package registry

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// TruncatedPackage is like Package, but the layer lacks its last bytes. Its digest is correct.
func TruncatedPackage(documents ...any) v1.Image {
	blob := must(io.ReadAll(must(must(Package(documents...).Layers())[0].Compressed())))
	return WithBaseLayer(empty.Image, static.NewLayer(blob[:len(blob)-10], types.DockerLayer))
}

// Bomb returns an image of 3 MiB that contains a file of 3 GiB.
func Bomb(file string) v1.Image {
	const mebibytes = 3 << 10
	compress := func(data []byte) []byte {
		var member bytes.Buffer
		w := gzip.NewWriter(&member)
		must(w.Write(data))
		check(w.Close())
		return member.Bytes()
	}
	var header bytes.Buffer
	check(tar.NewWriter(&header).WriteHeader(&tar.Header{Name: file, Size: mebibytes << 20}))
	blob := slices.Concat(compress(header.Bytes()), bytes.Repeat(compress(make([]byte, 1<<20)), mebibytes))
	return WithBaseLayer(empty.Image, static.NewLayer(blob, types.DockerLayer))
}

// WrongDigest is a Fault that changes the timestamp in each blob's gzip header. The layers remain
// readable, so only a digest check can detect it.
func WrongDigest(w http.ResponseWriter, req *http.Request, next http.Handler) {
	OnBlob(func(blob []byte) []byte {
		blob[4]++
		return blob
	})(w, req, next)
}

// OnBlob returns a Fault that changes each blob, but announces its original length.
func OnBlob(change func(blob []byte) []byte) Fault {
	return func(w http.ResponseWriter, req *http.Request, next http.Handler) {
		if !strings.Contains(req.URL.Path, "/blobs/") {
			next.ServeHTTP(w, req)
			return
		}
		original := httptest.NewRecorder()
		next.ServeHTTP(original, req)
		w.Header().Set("Content-Length", strconv.Itoa(original.Body.Len()))
		_, _ = w.Write(change(original.Body.Bytes()))
	}
}

// WithEmptyLayers adds n layers that have no files.
func WithEmptyLayers(image v1.Image, n int) v1.Image {
	return must(mutate.AppendLayers(image, slices.Repeat([]v1.Layer{Layer(nil)}, n)...))
}
