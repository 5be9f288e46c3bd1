// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package diff

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/crosswatch-io/crosswatch/internal/plugin/manifest"
)

// addPath adds the objects that "kubectl apply -f" would read from the path to the request.
func (c *command) addPath(path string) error {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return c.addDirectory(path)
	}
	objects, err := manifest.Load(c.In, path)
	if err != nil {
		return err
	}
	for _, object := range objects {
		switch {
		case object.GroupVersionKind().Group == "kustomize.config.k8s.io":
			return fmt.Errorf("%s is a kustomization: run 'kubectl kustomize %s | kubectl crosswatch diff -f -'", path, filepath.Dir(path))
		case object.GetName() == "" && object.GetGenerateName() == "":
			return fmt.Errorf("%s: an object of kind %s has no metadata.name", path, object.GetKind())
		}
	}
	c.request.Apply = append(c.request.Apply, objects...)
	return nil
}

func (c *command) addDirectory(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		switch path := filepath.Join(dir, entry.Name()); {
		case entry.IsDir() && !c.recursive:
			if !strings.HasPrefix(entry.Name(), ".") {
				c.Warnf("skipped directory %s: use --recursive to include it", path)
			}
		case entry.IsDir(), slices.Contains([]string{".yaml", ".yml", ".json"}, filepath.Ext(path)):
			if err := c.addPath(path); err != nil {
				return err
			}
		}
	}
	return nil
}
