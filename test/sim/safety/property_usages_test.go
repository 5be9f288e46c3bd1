// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package safety

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/crosswatch-io/crosswatch/api/protection/v1beta1"
	"github.com/crosswatch-io/crosswatch/test/framework/usagetest"
)

const inUse = "is in use"

// addUsage protects the slot's object with a Usage that replays denied deletions.
func (m *model) addUsage(s *slot) (usage, used *unstructured.Unstructured) {
	m.T.Helper()
	m.edits++
	used = m.objectsOf(s)[0].DeepCopy()
	m.T.Log("  Usage of", s.name)
	usages, kind := usagetest.Fixture{Env: m.Env}, usagetest.Kind
	if used.GetNamespace() == "" {
		kind = usagetest.ClusterKind
	}
	usage = usages.Add(kind, fmt.Sprint(m.Namespace, "-", m.edits), "spec: {of: %s, reason: needed, replayDeletion: true}", usagetest.Ref(used))
	usages.WaitAvailable(usage)
	m.Eventually("the Usage to be enforced", func() (bool, string) {
		message := fmt.Sprint(m.Client.Delete(m.T.Context(), used, client.DryRunAll))
		return strings.Contains(message, inUse), message
	})
	return usage, used
}

func (m *model) plainReader() *slot { return pick(m, m.readers(pick(m, m.plainLevels()))) }

// deleteUsed is a user's deletion that a Usage denies. The XR still desires the reader when the Usage goes.
func (m *model) deleteUsed() {
	before := m.seen
	usage, used := m.addUsage(m.plainReader())
	if message := fmt.Sprint(m.DeleteChecked(used, m.propagation())); !strings.Contains(message, inUse) {
		m.T.Fatalf("deleting %s returned %s", used.GetName(), message)
	}
	m.Delete(usage)
	m.expectObjectsOf(before)
}

// omitUsed omits a reader until the Usage has denied the operator's deletion. It reverts that, or not, before
// it deletes the Usage.
func (m *model) omitUsed() {
	before, reader := m.seen, m.plainReader()
	usage, used := m.addUsage(reader)
	m.separate()
	m.omitTogether(reader)
	m.awaitMessage(m.parentOf(used), inUse)
	if !m.isReadable(reader, reader.address) {
		m.T.Fatalf("%s was deleted despite its Usage", reader.name)
	}
	if m.random.IntN(2) == 0 {
		m.Delete(usage)
		m.expectGone(reader)
		return
	}
	m.restore(reader)
	m.verify()
	m.Delete(usage)
	m.expectObjectsOf(before)
}

// deleteClaimAboveUsed deletes the claim while a Usage protects one of the kept slots, which then outlives its XR.
func (m *model) deleteClaimAboveUsed(s *slot, kept []*slot) {
	m.ConfirmDeletion(m.objectsOf(s)[0].DeepCopy())
	usage, used := m.addUsage(s)
	m.startClaimDeletion(kept...)
	m.await("the garbage collector's attempt", func(snapshot) string {
		if m.Get(used).GetAnnotations()[v1beta1.AnnotationDeletionAttempt] == "" {
			return "the Bucket records none"
		}
		return ""
	})
	m.Delete(usage)
	m.awaitNoObjects()
}
