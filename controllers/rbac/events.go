// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package rbac

import (
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/tools/events"

	"github.com/crosswatch-io/crosswatch/internal/kube/event"
	"github.com/crosswatch-io/crosswatch/internal/textlimit"
)

// Event reasons.
const (
	eventApplyRoles = "ApplyClusterRoles"
	eventBindRole   = "BindClusterRole"
)

func record(recorder events.EventRecorder, object runtime.Object, eventType, reason, note string) {
	event.Record(recorder, object, eventType, reason, reason, note)
}

// summarize lists the first few names in sorted order.
func summarize(names sets.Set[string]) string {
	const limit = 3
	return textlimit.JoinNames(sets.List(names), limit)
}
