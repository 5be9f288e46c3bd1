// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package claim

import (
	"errors"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

func TestWebhookDenialIsNotAConflict(t *testing.T) {
	conflict := apierrors.NewConflict(schema.GroupResource{Resource: "xdatabases"}, "db", errors.New("modified"))
	if err := writeError(conflict); !isOutdated(err) {
		t.Errorf("got %v for a conflict, want errOutdated", err)
	}
	conflict.ErrStatus.Message = `admission webhook "nousages.protection.crossplane.io" denied the request: in use`
	if err := writeError(conflict); !errors.Is(err, conflict) {
		t.Errorf("got %v for a denial, want the denial", err)
	}
}
