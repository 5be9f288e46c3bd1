// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"errors"
	"fmt"
	"net/http"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"

	"github.com/crosswatch-io/crosswatch/test/framework/installation"
)

// ExpectForbidden declares that the test makes the operator request a resource without permission.
func (env *Env) ExpectForbidden(resource string) {
	env.Cluster.mu.Lock()
	defer env.Cluster.mu.Unlock()
	env.Cluster.expectedForbidden.Insert(resource)
}

// checkForbidden returns an error for each denied operator request that no test expected.
func (c *Cluster) checkForbidden() error {
	entries, err := c.AuditLog.Entries(func(entry *auditv1.Event) bool {
		return IsOperatorRequest(entry) && IsForbidden(entry) && !isNamespaceTerminating(entry) &&
			(entry.ObjectRef == nil || !c.expectedForbidden.Has(entry.ObjectRef.Resource))
	}, ReasonForbidden)
	for _, entry := range entries {
		err = errors.Join(err, fmt.Errorf("the operator lacks permission to %s %s: %s", entry.Verb, entry.RequestURI, entry.ResponseStatus.Message))
	}
	return err
}

// isNamespaceTerminating reports whether a denial came from the NamespaceLifecycle admission plugin,
// which runs only for authorized requests.
func isNamespaceTerminating(entry *auditv1.Event) bool {
	return apierrors.HasStatusCause(&apierrors.StatusError{ErrStatus: *entry.ResponseStatus}, corev1.NamespaceTerminatingCause)
}

// OperatorUser is the user name of the operator's ServiceAccount.
const OperatorUser = "system:serviceaccount:" + installation.Namespace + ":" + installation.ServiceAccount

// IsOperatorRequest reports whether the operator sent the request, as opposed to a test that uses
// its credentials. It excludes the lists with which admission searches for data, because they cover the
// kinds of all tests, including those that the operator may not list.
func IsOperatorRequest(entry *auditv1.Event) bool {
	isSearch := entry.Verb == "list" && strings.HasSuffix(entry.RequestURI, "?limit=64") // consent.PageSize
	return !isSearch && entry.User.Username == OperatorUser && strings.HasPrefix(entry.UserAgent, "crosswatch")
}

// ReasonForbidden occurs in the audit entry of every denied request.
const ReasonForbidden = string(metav1.StatusReasonForbidden)

// IsForbidden reports whether the API server responded with 403.
func IsForbidden(entry *auditv1.Event) bool {
	return entry.ResponseStatus != nil && entry.ResponseStatus.Code == http.StatusForbidden
}

// Requests returns the operator's requests for a resource during this test, and the denied ones
// among them.
func (env *Env) Requests(resource string) (all, forbidden []auditv1.Event) {
	env.T.Helper()
	isAbout := func(entry *auditv1.Event) bool {
		return IsOperatorRequest(entry) && entry.ObjectRef != nil && entry.ObjectRef.Resource == resource
	}
	all, err := env.AuditLog.Entries(isAbout, resource, OperatorUser)
	env.Must(err)
	// Filter as checkForbidden does, so that tests that expect denials also cover that filter.
	forbidden, err = env.AuditLog.Entries(func(entry *auditv1.Event) bool { return isAbout(entry) && IsForbidden(entry) }, ReasonForbidden)
	env.Must(err)
	return all, forbidden
}
