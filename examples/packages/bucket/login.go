// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package bucket

import (
	"errors"
	"fmt"
	"path/filepath"
	"time"
)

// KindLogin is the kind of the managed resources that manage logins.
const KindLogin = "Login"

// The settings of a login.
const (
	// SettingBucket is the external name of the bucket that the login can read. The login cannot be
	// created or updated unless that bucket exists.
	SettingBucket = "bucket"
	// SettingOwner, if "true", makes the deletion of the login fail while its bucket exists.
	SettingOwner = "owner"
)

const bucketRetryDelay = 250 * time.Millisecond

var errWaitsForBucket = errors.New("waiting for bucket")

// Login returns the login with an external name, or an error if the name is invalid. Like a database
// role, a login belongs to the account, and outlives its bucket.
func (s Store) Login(name string) (Resource, error) {
	login, err := Store{Root: filepath.Join(s.Root, ".logins"), Admit: s.Admit, Async: s.Async}.Bucket(name)
	login.buckets = &s
	return login, err
}

// requireBucket fails if the resource is a login, and the settings name no existing bucket.
func (r Resource) requireBucket(settings map[string]string) error {
	if r.buckets == nil {
		return nil
	}
	exists, err := r.bucketExists(settings)
	if err != nil || exists {
		return err
	}
	return fmt.Errorf("%w %q to be created", errWaitsForBucket, settings[SettingBucket])
}

// requireNoOwnedBucket fails if the resource is a login that owns an existing bucket.
func (r Resource) requireNoOwnedBucket() error {
	settings, _, err := r.Observe()
	if err != nil || r.buckets == nil || settings[SettingOwner] != "true" {
		return err
	}
	exists, err := r.bucketExists(settings)
	if err != nil || !exists {
		return err
	}
	return fmt.Errorf("cannot delete %s, which owns a bucket: %w %q to be deleted", r, errWaitsForBucket, settings[SettingBucket])
}

func (r Resource) bucketExists(settings map[string]string) (bool, error) {
	b, err := r.buckets.Bucket(settings[SettingBucket])
	if err != nil {
		return false, fmt.Errorf("invalid spec.forProvider.bucket: %w", err)
	}
	return pathExists(b.Dir)
}
