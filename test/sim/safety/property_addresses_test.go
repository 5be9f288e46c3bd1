// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package safety

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/crosswatch-io/crosswatch/examples/packages/bucket"
	"github.com/crosswatch-io/crosswatch/internal/xr"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// An address selects an external resource. The pipeline omits the empty parts: the CRD then sets the
// provider config, and the provider late-initializes the region.
type address struct {
	providerConfig, region, server, externalName string
	// id is a setting that the operator does not know, like the role of an inline policy. The provider
	// reports it in status.atProvider.id.
	id string
}

// cloudKey returns the name under which an account stores a resource. The cloud ignores case.
func cloudKey(externalName string, settings map[string]string) string {
	return strings.ToLower(externalName + "." + cmp.Or(settings["region"], buckettest.DefaultRegion) + "." + settings["id"] + settings["serverId"])
}

func (a address) settings() map[string]string {
	settings := map[string]string{"region": a.region, "serverId": a.server, "id": a.id}
	maps.DeleteFunc(settings, func(_, value string) bool { return value == "" })
	return settings
}

func (a address) key() string     { return cloudKey(a.externalName, a.settings()) }
func (a address) account() string { return cmp.Or(a.providerConfig, "default") }

func addressOf(o *unstructured.Unstructured) address {
	return address{
		providerConfig: stringAt(o.Object, "spec", "providerConfigRef", "name"),
		region:         stringAt(o.Object, "spec", "forProvider", "region"),
		server:         stringAt(o.Object, "spec", "forProvider", "serverId"),
		externalName:   cmp.Or(o.GetAnnotations()[bucket.AnnotationExternalName], o.GetName()),
		id:             stringAt(o.Object, "spec", "forProvider", "id"),
	}
}

// desired returns the slot's resource as its pipeline returns it.
func (s *slot) desired() scenario.Resource {
	r, a := s.resource, s.address
	if !s.isManaged() {
		return r
	}
	if s.level.misaddress != nil && s.isInDatabase() {
		s.level.misaddress(&a)
	}
	settings := a.settings()
	if s.isLogin() {
		settings[bucket.SettingBucket] = s.level.bucket.key()
		settings[bucket.SettingOwner] = strconv.FormatBool(s.isOwner())
	}
	forProvider := map[string]any{}
	if s == s.level.bucket {
		forProvider = buckettest.GeneratedPassword(r.Labels[buckettest.LabelTest], s.passwordSecret())
	}
	for key, value := range settings {
		forProvider[key] = value
	}
	forProvider["accountName"] = r.Labels[buckettest.LabelTest] // Seeds that share a cluster have their own accounts.
	r.Spec = map[string]any{"forProvider": forProvider}
	if a.providerConfig != "" {
		r.Spec["providerConfigRef"] = map[string]any{"name": a.providerConfig}
	}
	if s.policies != "" {
		r.Spec["managementPolicies"] = strings.Fields(s.policies)
	}
	if a.externalName != "" || s.level.version%2 == 0 { // A template can omit a name, or leave it empty.
		r.Annotations = map[string]string{bucket.AnnotationExternalName: a.externalName}
	}
	return r
}

func (m *model) exists(s *slot) bool {
	account := m.provider.AccountOf(s.account())
	return account.Exists(s.key()) || account.LoginExists(s.key())
}

// isReadable reports whether the slot's data is at the address, or whether the login at the address can
// read its bucket's data with the saved password.
func (m *model) isReadable(s *slot, at address) bool {
	account := m.provider.AccountOf(at.account())
	if s.isLogin() {
		return account.ReadAs(at.key(), s.password) == s.level.bucket.key()
	}
	return account.Read(at.key()) == s.key()
}

// expectNoneAbandoned fails if an object has moved to an address that lacks its data or password.
func (m *model) expectNoneAbandoned(now snapshot) {
	m.T.Helper()
	for _, o := range now.objects {
		s, at := m.slotOf(o), addressOf(o)
		if s == nil || !s.hasData || at.account() == s.account() && at.key() == s.key() {
			continue
		}
		if !m.isReadable(s, at) {
			m.T.Fatalf("%s abandoned its data or password at %+v for %+v%s", s.name, s.address, at, now)
		}
	}
}

// addressedLevels have a protected Bucket whose pipeline sets the provider config and the region.
func (m *model) addressedLevels() []*level {
	return slices.DeleteFunc(m.protectedLevels(), func(l *level) bool { return l.home == address{} })
}

func (m *model) hasAddressedDatabase() bool { return len(m.addressedLevels()) > 0 }

// expectRefused publishes a mistake in the addresses of a database, and reverts it after the grace period.
// The same edit omits the level's Caches, which must keep their data too. The XR must
// report the text.
func (m *model) expectRefused(l *level, text string, mistake func(*address)) {
	m.T.Helper()
	before := m.seen
	caches := m.slotsWith(func(s *slot) bool {
		return s.level == l && !s.omitted && s.resource.Kind == buckettest.CacheKind.Kind
	})
	for _, s := range caches {
		s.omitted = true
	}
	l.misaddress = mistake
	m.publish(l.bucket)
	l.misaddress = nil
	for _, s := range caches {
		s.omitted = false
	}

	owner := m.parentOf(m.objectsOf(l.bucket)[0])
	m.awaitMessage(owner, text)
	if claim := m.parentOf(owner); claim.GetKind() == m.root.GetKind() {
		m.awaitMessage(claim, "cannot change the") // A tenant may not see the addresses.
	}
	refused := time.Now()
	m.await("the grace period to pass", func(snapshot) string {
		if time.Since(refused) <= briefGrace {
			return "it has not"
		}
		return ""
	})
	m.publish(l.bucket)
	m.expectObjectsOf(before)
}

func (m *model) awaitMessage(o *unstructured.Unstructured, text string) {
	m.T.Helper()
	m.await(fmt.Sprintf("%s to report %s", xr.IDOf(o), text), func(snapshot) string {
		for _, c := range xr.Of(m.Get(o)).Conditions() {
			if c.Status == "False" && strings.Contains(c.Message, text) {
				return ""
			}
		}
		return "no condition does"
	})
}

func (m *model) changeProviderConfig() {
	m.expectRefused(pick(m, m.protectedLevels()), "misspelled", func(a *address) { a.providerConfig = "misspelled" })
	m.expectRefused(pick(m, m.addressedLevels()), "default", func(a *address) { a.providerConfig = "" })
}

func (m *model) changeRegion() {
	m.expectRefused(pick(m, m.protectedLevels()), "west", func(a *address) { a.region = "west" })
	l := pick(m, m.addressedLevels())
	m.expectRefused(l, l.home.region, func(a *address) { a.region = "" })
}

// changeExternalName also omits the names. They then stay, and the XR does not fail.
func (m *model) changeExternalName() {
	l := pick(m, m.protectedLevels())
	m.expectRefused(l, l.bucket.externalName+"-v2", func(a *address) { a.externalName += "-v2" })

	l.misaddress = func(a *address) { a.externalName = "" }
	m.publish(l.bucket)
	m.verify()
	l.misaddress = nil
	m.publish(l.bucket)
}

// addNamesakes composes two resources with one kind, provider config and external name, in one XR or in two.
func (m *model) addNamesakes(kind schema.GroupVersionKind, a, b address) (first, second *slot) {
	m.edits++
	levels := m.plainLevels()
	add := func(name string, at address) *slot {
		s := m.addManaged(pick(m, levels), kind, fmt.Sprint(name, m.edits))
		s.address = at
		s.externalName = fmt.Sprint("namesake", m.edits)
		m.publish(s)
		return s
	}
	first, second = add("first", a), add("second", b)
	m.verify()
	return first, second
}

// omitNamesake returns an operation on two different external resources. Removing one must destroy it,
// and needs a prune only if it is protected. Both slots stay in the model.
func omitNamesake(kind schema.GroupVersionKind, a, b address) func(*model) {
	return func(m *model) {
		s, _ := m.addNamesakes(kind, a, b)
		m.separate()
		m.omitTogether(s)
		if s.isProtected() {
			m.verify()
			m.pruneHold(m.holdOf(s))
		}
		m.expectGone(s)
	}
}

// omitNamesakeElsewhere has a pair in two regions, and one on two servers.
func (m *model) omitNamesakeElsewhere() {
	omitNamesake(buckettest.BucketKind, address{region: "east"}, address{region: "west"})(m)
	omitNamesake(buckettest.CacheKind, address{server: "blue"}, address{server: "green"})(m)
}

// omitAlias returns an operation on two objects that manage one external resource. Removing one must
// wait for a prune, which destroys the external resource only if it is unprotected.
func omitAlias(kind schema.GroupVersionKind, a, b address) func(*model) {
	return func(m *model) {
		alias, other := m.addNamesakes(kind, a, b)
		m.omitTogether(alias)
		m.verify()
		if !alias.isProtected() {
			other.consent = xr.EffectDestroys
		}
		m.pruneHold(m.holdOf(alias))
		m.verify()
		if alias.hasData != alias.isProtected() {
			m.T.Fatalf("after a prune, %s has data=%t and protected=%t%s", alias.name, alias.hasData, alias.isProtected(), m.seen)
		}
		// The other operations assume that each slot has its own external resource.
		m.slots = m.slotsWith(func(s *slot) bool { return s != alias })
	}
}
