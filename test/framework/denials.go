// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/api/watch/v1alpha1"
)

// NamespaceObject returns the test's namespace with only its name.
func (env *Env) NamespaceObject() *corev1.Namespace {
	return &corev1.Namespace{Name: env.Namespace}
}

// AsGarbageCollector returns a client whose requests admission takes for those of the garbage collector.
func (env *Env) AsGarbageCollector() client.Client {
	env.T.Helper()
	cfg := env.Cluster.AdminConfig()
	cfg.Impersonate = rest.ImpersonationConfig{UserName: user.KubeControllerManager, Groups: []string{user.SystemPrivilegedGroup}}
	c, err := client.New(cfg, client.Options{Scheme: env.Cluster.Scheme})
	env.Must(err)
	return c
}

// NeedsConfirmation reports whether err is the denial of a deletion that lacks a confirmation.
func NeedsConfirmation(err error) bool {
	return err != nil && !apierrors.IsServiceUnavailable(err) && strings.Contains(err.Error(), v1alpha1.AnnotationAllowDeletion+"=true")
}

// IsUnchecked reports whether a deletion failed because no operator could check it for protected data.
func IsUnchecked(err error) bool {
	failed := func(webhook string) bool {
		return strings.Contains(fmt.Sprint(err), fmt.Sprintf("failed calling webhook %q", webhook))
	}
	return apierrors.IsServiceUnavailable(err) || failed("protected-data.crosswatch.io") || failed("held-data.crosswatch.io")
}

// WaitDeletionDenied waits until a dry run of the deletion needs a confirmation, and returns the message.
func (env *Env) WaitDeletionDenied(obj client.Object, options ...client.DeleteOption) (message string) {
	env.T.Helper()
	env.Eventually("the deletion of "+obj.GetName()+" to be denied", func() (bool, string) {
		err := env.Client.Delete(env.T.Context(), obj, append(options, client.DryRunAll)...)
		message = fmt.Sprint(err)
		return NeedsConfirmation(err), "the error " + message
	})
	return message
}

// WaitDeletionAllowed waits until a dry run of the deletion succeeds.
func (env *Env) WaitDeletionAllowed(obj client.Object, options ...client.DeleteOption) {
	env.T.Helper()
	env.Eventually("the deletion of "+obj.GetName()+" to be allowed", Succeeds(func() error {
		return env.Client.Delete(env.T.Context(), obj, append(options, client.DryRunAll)...)
	}))
}

// DeleteChecked returns the answer of admission to a deletion. It retries while no operator responds, or
// while admission cannot read a kind, which a parallel test may be changing.
func (env *Env) DeleteChecked(obj client.Object, options ...client.DeleteOption) (err error) {
	env.T.Helper()
	env.Eventually("a check of the deletion of "+obj.GetName(), func() (bool, string) {
		err = env.Client.Delete(env.T.Context(), obj, options...)
		message := fmt.Sprint(err)
		return !IsUnchecked(err) && !strings.Contains(message, "failed calling webhook"), message
	})
	return err
}

// DeleteNamespace deletes a namespace without a confirmation.
func (env *Env) DeleteNamespace(name string) {
	env.T.Helper()
	env.Must(env.DeleteChecked(&corev1.Namespace{Name: name}))
}

// ExpectDeletionDenied calls WaitDeletionDenied, and then sends the deletion, which must be denied too.
func (env *Env) ExpectDeletionDenied(obj client.Object, options ...client.DeleteOption) (message string) {
	env.T.Helper()
	message = env.WaitDeletionDenied(obj, options...)
	if err := env.DeleteChecked(obj, options...); !NeedsConfirmation(err) {
		env.T.Fatalf("deleting %s: got the error %v, want a denial", obj.GetName(), err)
	}
	return message
}
