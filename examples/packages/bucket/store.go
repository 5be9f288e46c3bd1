// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package bucket

import (
	"cmp"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
)

// Files with a special meaning in the directory of a bucket or login.
const (
	// PasswordFile holds the password. The provider never reads it.
	PasswordFile = ".password"
	// ProtectionFile makes the deletion fail for as long as it exists.
	ProtectionFile = ".deletion-protection"

	settingsFile = ".settings"
)

// validName excludes paths, and the entries of the root that are not buckets.
var validName = regexp.MustCompile(`^[a-zA-Z0-9][a-zA-Z0-9._-]*$`)

// Store simulates a cloud account. Its encryption keys are the entries of the root's .keys
// directory, so the API server cannot validate a key's name. It encrypts nothing.
type Store struct {
	// Root is the directory that contains the buckets.
	Root string
	// Defaults are the settings that a new bucket has unless its creator overrides them.
	Defaults map[string]string
	// Key, if set, maps an external name and spec.forProvider to the name of the bucket or login, as in
	// a cloud whose names are unique only within a region.
	Key func(externalName string, settings map[string]string) string
	// OnDelete, if set, is called with the name of a bucket just before its data is removed.
	OnDelete func(name string)
	// Admit, if set, can fail the provider's creation or update of a bucket or login.
	Admit func(name string, settings map[string]string, creates bool) error
	// Async is nil if operations are synchronous. It must be the same in each reconcile.
	Async *Async
}

// Resource is a bucket or a login, which may not exist.
type Resource struct {
	// Dir is the directory that holds the resource's settings, password and data.
	Dir   string
	store Store
	// buckets is the store in which a login finds its bucket. It is nil for a bucket.
	buckets *Store
}

// String returns the resource's type and external name.
func (r Resource) String() string {
	if r.buckets != nil {
		return fmt.Sprintf("login %q", filepath.Base(r.Dir))
	}
	return fmt.Sprintf("bucket %q", filepath.Base(r.Dir))
}

// Bucket returns the bucket with an external name, or an error if the name is invalid.
func (s Store) Bucket(name string) (Resource, error) {
	if !validName.MatchString(name) {
		return Resource{}, fmt.Errorf("external name %q must match %s", name, validName)
	}
	return Resource{Dir: filepath.Join(s.Root, name), store: s}, nil
}

// Observe returns the settings. A directory without settings is a resource too.
func (r Resource) Observe() (settings map[string]string, exists bool, err error) {
	raw, err := os.ReadFile(filepath.Join(r.Dir, settingsFile))
	if errors.Is(err, os.ErrNotExist) {
		exists, err = pathExists(r.Dir)
		return nil, exists, err
	}
	if err == nil {
		err = json.Unmarshal(raw, &settings)
	}
	return settings, true, err
}

// Create atomically creates an empty resource and returns its password. It fails if the resource
// exists.
func (r Resource) Create(settings map[string]string) (password string, err error) {
	return r.create(settings, "")
}

// create generates a password if the chosen one is empty.
func (r Resource) create(settings map[string]string, chosen string) (password string, err error) {
	staged := r
	staged.Dir = filepath.Join(r.store.Root, ".new-"+rand.Text())
	if err := os.MkdirAll(staged.Dir, 0o700); err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(staged.Dir) }()
	if err := staged.update(merge(r.store.Defaults, settings)); err != nil {
		return "", err
	}
	password = cmp.Or(chosen, rand.Text())
	if err := os.WriteFile(filepath.Join(staged.Dir, PasswordFile), []byte(password), 0o600); err != nil {
		return "", err
	}
	return password, os.Rename(staged.Dir, r.Dir)
}

func (r Resource) update(settings map[string]string) error {
	if err := r.requireBucket(settings); err != nil {
		return err
	}
	if key := settings["encryptionKey"]; key != "" {
		switch found, err := pathExists(filepath.Join(r.store.Root, ".keys", key)); {
		case err != nil:
			return err
		case !found || !validName.MatchString(key):
			return fmt.Errorf("encryption key %q does not exist", key)
		}
	}
	raw, err := json.Marshal(settings)
	if err != nil {
		return err
	}
	// Several managed resources can have the same external name, so readers can be concurrent.
	staged := filepath.Join(r.Dir, settingsFile+rand.Text())
	if err := os.WriteFile(staged, raw, 0o600); err != nil {
		return err
	}
	return os.Rename(staged, filepath.Join(r.Dir, settingsFile))
}

func (r Resource) destroy() error {
	if err := r.requireNoOwnedBucket(); err != nil {
		return err
	}
	switch protected, err := pathExists(filepath.Join(r.Dir, ProtectionFile)); {
	case err != nil:
		return err
	case protected:
		return fmt.Errorf("cannot delete %s: it has deletion protection: remove its file %s", r, ProtectionFile)
	}
	if r.store.OnDelete != nil {
		r.store.OnDelete(filepath.Base(r.Dir))
	}
	return os.RemoveAll(r.Dir)
}

func pathExists(path string) (bool, error) {
	_, err := os.Stat(path)
	if errors.Is(err, os.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

func merge(base, overrides map[string]string) map[string]string {
	merged := map[string]string{}
	maps.Copy(merged, base)
	maps.Copy(merged, overrides)
	return merged
}
