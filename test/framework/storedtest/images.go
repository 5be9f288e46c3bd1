// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package storedtest

import (
	"path/filepath"

	imagev1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
)

const (
	// imagesDir is an OCI image layout. The names of package revisions derive from the digests, which a
	// rebuild with another version of Go could change.
	imagesDir      = "images"
	annotationPath = "org.opencontainers.image.ref.name"
)

// Publish pushes an image to a path of Host, such as "acme/provider:v1.0.0", and adds it to the recording.
func (env *Env) Publish(path string, image imagev1.Image) {
	env.T.Helper()
	dir := filepath.Join(env.dir, imagesDir)
	images, err := layout.FromPath(dir)
	if err != nil {
		images, err = layout.Write(dir, empty.Index)
	}
	env.Must(err)
	env.Must(images.AppendImage(image, layout.WithAnnotations(map[string]string{annotationPath: path})))
	env.Registry.MustPush(env.T, path, image)
}

func (env *Env) loadImages() {
	env.T.Helper()
	if env.lacks(imagesDir) {
		return
	}
	index, err := layout.ImageIndexFromPath(filepath.Join(env.dir, imagesDir))
	env.Must(err)
	manifest, err := index.IndexManifest()
	env.Must(err)
	for _, entry := range manifest.Manifests {
		image, err := index.Image(entry.Digest)
		env.Must(err)
		env.Registry.MustPush(env.T, entry.Annotations[annotationPath], image)
	}
}
