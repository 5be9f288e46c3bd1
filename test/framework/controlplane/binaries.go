// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package controlplane

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

const assetsVariable = "KUBEBUILDER_ASSETS"

// binaries are absolute paths of executables.
type binaries struct {
	etcd, apiServer, kubectl string
	controllerManager        string // empty unless requested
}

// findBinaries searches KUBEBUILDER_ASSETS, or bin/k8s if it is unset.
func findBinaries(controllerManager bool) (binaries, error) {
	dir, err := assetsDir()
	if err != nil {
		return binaries{}, err
	}

	var errs []error
	find := func(name string) string {
		path := filepath.Join(dir, name)
		_, err := os.Stat(path)
		errs = append(errs, err)
		return path
	}
	found := binaries{etcd: find("etcd"), apiServer: find("kube-apiserver"), kubectl: find("kubectl")}
	if controllerManager {
		found.controllerManager = find("kube-controller-manager")
	}
	if err := errors.Join(errs...); err != nil {
		return binaries{}, fmt.Errorf("run `make controlplane`, or set %s to a directory of the control plane's binaries: %w", assetsVariable, err)
	}
	return found, nil
}

// assetsDir returns KUBEBUILDER_ASSETS, or else bin/k8s in the module that contains the working
// directory. The path is absolute.
func assetsDir() (string, error) {
	if dir := os.Getenv(assetsVariable); dir != "" {
		return filepath.Abs(dir)
	}
	start, err := os.Getwd()
	if err != nil {
		return "", fmt.Errorf("cannot find the working directory: %w", err)
	}
	for dir := start; ; dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return filepath.Join(dir, "bin", "k8s"), nil
		}
		if dir == filepath.Dir(dir) {
			// Outside the repository only KUBEBUILDER_ASSETS can name the binaries.
			return filepath.Join(start, "bin", "k8s"), nil
		}
	}
}
