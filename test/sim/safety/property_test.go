// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package safety

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/buckettest"
	"github.com/crosswatch-io/crosswatch/test/framework/label"
)

const (
	defaultSeeds = 10
	shortSeeds   = 2
	stepsPerSeed = 12
)

// stepsPerFleetStep is the number of steps, such as restarts, between two operations on the fleet.
const stepsPerFleetStep = 3

// coveringSeeds is the number of consecutive seeds among which all operations are divided, so that a
// short run does not miss the rare ones.
const coveringSeeds = 5

// An operation is one step of a sequence. It changes the cluster and the model, and records any consent
// to a loss of data. The test then waits until the cluster matches the model, and checks the properties.
type operation struct {
	name string
	// weight is the relative frequency among the enabled operations.
	weight int
	// enabled is nil if the operation is always possible.
	enabled func(*model) bool
	run     func(*model)
}

var operations = []operation{
	// A seed may not reach the last operations that it is assigned, and the count of revocations needs this one.
	{"restart", 2, nil, (*model).restart},

	// These mistakes outlast the grace period, and stay until a later step reverts them.
	{"omit", 8, nil, (*model).omit},
	{"rename", 8, nil, (*model).rename},
	{"revert", 6, (*model).hasMistakes, (*model).revert},

	{"move", 6, (*model).canMove, (*model).move},
	{"prune", 4, (*model).hasHolds, (*model).prune},
	{"prune with a kill", 4, (*model).hasHolds, (*model).pruneWithKill},
	{"orphan", 3, (*model).hasHolds, (*model).orphan},
	{"prune with wrong and stale IDs", 3, (*model).hasHolds, (*model).pruneWrongly},
	{"exempt", 2, nil, (*model).exempt},
	{"delete the claim", 1, (*model).hasHolds, (*model).recreateClaim},
	{"delete a composed resource", 4, nil, (*model).deleteComposed},
	{"rename a login", 3, (*model).hasDatabase, (*model).renameLogin},
	{"delete a used login", 2, (*model).hasDatabase, (*model).deleteUsed},
	{"omit a used login", 2, (*model).hasDatabase, (*model).omitUsed},

	// These are undone within the step.
	{"omit for a moment", 2, nil, (*model).flicker},
	{"gap in a required object", 2, nil, (*model).gap},
	{"broken watch", 2, nil, (*model).breakWatch},
	{"XRD typo", 4, nil, (*model).editSchema},
	{"typo", 3, nil, (*model).typo},
	{"renumber", 3, nil, (*model).renumber},
	{"label-only revision", 2, nil, (*model).relabel},
	{"upgrade and rollback", 2, nil, (*model).upgrade},
	{"missing source Secret", 2, nil, (*model).loseSecret},
	{"XRD deletion", 1, func(m *model) bool { return !m.Cluster.IsSimulated() }, (*model).deleteDefinition},
}

// openings are operations that need a Bucket without sharers, and check their own outcome. Consecutive
// seeds start with consecutive entries, so the default seeds run them all. They also occur at random.
var openings = [defaultSeeds]operation{
	{"omit a database, and revert", 1, (*model).hasProtectedDatabase, (*model).omitAndRevert},
	{"omit a database, and prune", 1, (*model).hasProtectedDatabase, (*model).omitAndPrune},
	{"omit a database, orphan it, and import it", 1, (*model).hasProtectedDatabase, (*model).omitAndOrphan},
	{"omit a database, and revert all but a reader", 1, (*model).hasProtectedDatabase, (*model).revertPartly},
	{"omit across XRs", 1, (*model).hasAllDatabases, (*model).omitAcrossXRs},
	{"revoke during a hold", 1, (*model).hasAllDatabases, (*model).revokeDuringHold},
	{"shorten the numbered list", 2, (*model).hasList, (*model).shortenList},
	{"change the kinds", 2, (*model).hasDatabase, (*model).changeKinds},
	{"omit an observed database", 1, (*model).hasAllDatabases, (*model).omitObserved},
	{"stop orphaning, and delete the claim", 1, (*model).hasAllDatabases, (*model).stopOrphaning},
}

// preludes are like openings, but leave the databases as they were. Each seed runs one before its opening.
var preludes = [defaultSeeds]operation{
	{"omit an orphaning database", 1, (*model).hasProtectedDatabase, (*model).omitOrphaning},
	{"change and omit a provider config", 1, (*model).hasAddressedDatabase, (*model).changeProviderConfig},
	{"omit a Bucket whose namesake has its ID", 1, (*model).hasDatabase, omitAlias(buckettest.BucketKind, address{id: "a"}, address{id: "A"})},
	{"delete the claim of orphaning databases", 1, (*model).hasAllDatabases, (*model).deleteOrphaning},
	{"change and omit a region", 1, (*model).hasAddressedDatabase, (*model).changeRegion},
	{"omit a Cache whose namesake has another ID", 1, (*model).hasDatabase, omitNamesake(buckettest.CacheKind, address{id: "a"}, address{id: "b"})},
	{"change and omit an external name", 1, (*model).hasProtectedDatabase, (*model).changeExternalName},
	{"omit a Cache whose namesake has its region", 1, (*model).hasDatabase, omitAlias(buckettest.CacheKind, address{region: "east"}, address{region: "East"})},
	{"omit resources whose namesakes have another region or server", 1, (*model).hasDatabase, (*model).omitNamesakeElsewhere},
	{"omit a Cache whose namesake has a default region", 1, (*model).hasDatabase, omitNamesake(buckettest.CacheKind, address{region: "east"}, address{})},
}

// TestDataIsLostOnlyWithConsent applies random sequences of operations, and checks that:
//
//   - Protected data is lost only after a prune that listed it as Destroys, an exemption, or a confirmed
//     deletion. Other data is lost only while no pipeline desires it, or if a user deletes it.
//   - After each step, an unconfirmed deletion of a Bucket, an XR, a claim, the namespace or a CRD is
//     denied if it would destroy protected data. A confirmed one finishes.
//   - A resource that is omitted together with protected data is as safe as that data. After a revert or
//     an import, each login reads the data with its old password.
//   - A database that survives keeps its password in the Secret, unless it is exempt or only observed, or
//     its namespace is deleted.
//   - No login is in force without a managed resource, unless it was orphaned, or its new name was confirmed.
//   - A Usage keeps its object. After the Usage, a denied deletion proceeds only if no XR desires the object.
//   - A login that is removed alone is deleted, also from a numbered list, and during a hold.
//   - Another kind loses no data, nor does an update that stops orphaning just before the deletion of
//     the claim.
//   - No object leaves its data for another provider config, region or external name. An XR that
//     refuses such a change deletes nothing.
//   - Removing a resource destroys it despite a namesake with another ID or region. If the namesake
//     manages the same external resource, only a prune destroys that, and only if it is unprotected.
//   - A Bucket that orphans protects its logins. One that only observes does not.
//   - Once the inputs are right and the holds are pruned, no undesired object remains.
//   - A mistake that ends within the grace period deletes no object and no published key.
//   - A restart loses no data during a release in which a nested XR starts to need a field from its parent.
//   - Neither a move nor a typo in an XRD creates or deletes an object.
//   - An object keeps its generated password when another resource name desires it.
//
// In between, it publishes releases to a fleet with a RolloutPolicy, and checks that:
//
//   - A revision that the provider rejects reaches at most maxFailed + maxInFlight XRs.
//   - A protected resource is never deleted, and one that a release drops only after an approval.
//   - An unprotected resource that is omitted alone is deleted, whatever state the rollout is in.
//   - A release that omits the provider config of a database moves no XR.
//   - A good release finishes.
//   - No XR moves while a rollout is halted or aborted, or awaits an approval.
//
// It also tears down XRs and claims with each deletion policy and propagation, and checks that:
//
//   - The deletion needs a confirmation, and a Pipeline teardown keeps what its pipeline desires.
//   - A database that orphans keeps its data, and its connection, generated and composed Secrets.
//   - Any other database is destroyed, and a Secret that no database needs is deleted.
//
// It leaves databases behind a namespaced XR, a claim or a nested XR, which then returns, and checks that:
//
//   - The password of each database that exists is in a Secret or in its copy. That holds after a switch to
//     Observe, a deletion that overtakes the pipeline, and a successor that overwrites the Secret or is destroyed.
//   - A team takes back its Secrets without an approval, and the selector of the leftovers then lists only copies.
//   - No password reaches another team after repeated imports, nor the former team after an approved takeover.
//
// On a simulated cluster, each step also has random faults, and the operator must come to rest. Only a
// real cluster has the package, and the kubectl that recovers a deleted XRD. Fewer seeds run there, and share
// the restarts of its operator. SEEDS sets their number.
func TestDataIsLostOnlyWithConsent(t *testing.T) {
	label.Mark(t, label.Real)
	t.Parallel()
	count := uint64(defaultSeeds)
	if !framework.IsSimulated() {
		count = coveringSeeds
	}
	if testing.Short() {
		count = shortSeeds
	}
	shared, revoked := &restarts{}, &revocations{states: map[string]int{}}
	t.Cleanup(func() { revoked.expectAllStates(t) })
	for _, seed := range framework.Seeds(count) {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			playSeed(t, seed, framework.New, shared, revoked)
		})
	}
}

// This is one seed of TestDataIsLostOnlyWithConsent, with the shipped options.
func TestDataSurvivesWhileResponsesExpire(t *testing.T) {
	if testing.Short() {
		t.Skip("a short run has only the seeds without timers")
	}
	if framework.IsSimulated() {
		t.Parallel()
	}
	asShipped := func(t *testing.T) *framework.Env { return framework.New(t).AsShipped() }
	playSeed(t, framework.FirstSeed, asShipped, &restarts{}, &revocations{states: map[string]int{}})
}

func playSeed(t *testing.T, seed uint64, newEnv func(*testing.T) *framework.Env, shared *restarts, revoked *revocations) {
	t.Helper()
	framework.SeededScenario(t, seed, func(t *testing.T) {
		p := &platform{Env: newEnv(t), random: rand.New(rand.NewPCG(seed, 0)), restarts: shared}
		if p.Cluster.IsSimulated() {
			p.restarts = &restarts{}
		}
		p.restarts.join(p.Env)
		playTeardowns(t, seed, newEnv)
		playKeptSecrets(newEnv(t), seed)
		p.fleet = newFleet(newEnv(t), seed, p.restarts, revoked)
		newModel(p).run(seed)
		revoked.finish(seed)
	})
}

func (m *model) run(seed uint64) {
	for i := int(seed % coveringSeeds); i < len(operations); i += coveringSeeds {
		m.assigned = append(m.assigned, operations[i])
	}
	weather := rand.New(rand.NewPCG(seed, 2))
	choices := slices.Concat(framework.Delays, framework.Failures, []framework.Disturbance{m.provider.Slow})
	disturbed := func(do func()) {
		if m.Cluster.IsSimulated() {
			defer m.Disturb(weather, choices...)()
		}
		do()
	}
	disturbed(func() { m.restartDuringNestedRelease(m.levels[1+seed%2]) })
	for step := range stepsPerSeed {
		if step%stepsPerFleetStep == 0 {
			disturbed(m.fleet.step)
		}
		op := m.nextOperation(seed, step)
		m.T.Log(op.name)
		m.Cluster.Notef("STEP: %s", op.name)
		disturbed(func() {
			op.run(m)
			m.verify()
		})
		m.deleteUnconfirmed()
		m.fleet.verify()
	}
	m.fleet.finish()
	m.WaitAtRest()
	m.finish()
	disturbed(func() { endings[seed%uint64(len(endings))](m) })
	m.WaitAtRest()
}

func (m *model) nextOperation(seed uint64, step int) operation {
	switch step {
	case 0:
		return preludes[seed%defaultSeeds]
	case 1:
		return openings[seed%defaultSeeds]
	}
	isEnabled := func(op operation) bool { return op.enabled == nil || op.enabled(m) }
	// Every operation is most revealing while a resource is held.
	if i := slices.IndexFunc(m.assigned, isEnabled); i >= 0 && m.hasHolds() {
		op := m.assigned[i]
		m.assigned = slices.Delete(m.assigned, i, i+1)
		return op
	}
	var choices []operation
	for _, op := range slices.Concat(operations, openings[:], preludes[:]) {
		if isEnabled(op) {
			choices = append(choices, slices.Repeat([]operation{op}, op.weight)...)
		}
	}
	return pick(m, choices)
}

func pick[T any](m *model, choices []T) T { return choices[m.random.IntN(len(choices))] }

// restarts delays a restart until every running seed has requested one. A seed alone therefore
// determines the steps that a restart interrupts, and the seeds share its cost.
type restarts struct {
	// mu guards the other fields. It is held during a restart, so that no seed starts in the meantime.
	mu      sync.Mutex
	cluster *framework.Cluster
	running int
	waiting []chan struct{}
	pending map[string]func() // by component
	edits   []func()
}

// join counts the seed as running until its later cleanup functions, which need the webhooks, are done.
func (r *restarts) join(env *framework.Env) {
	r.update(func() { r.cluster, r.running = env.Cluster, r.running+1 })
	env.T.Cleanup(func() { r.update(func() { r.running-- }) })
}

// operator calls the edits just before the restart, possibly from the goroutine of another seed.
func (r *restarts) operator(edits ...func()) {
	r.update(func() { r.edits = append(r.edits, edits...) })
	r.await("operator", func() {
		for _, edit := range r.edits {
			edit()
		}
		r.edits = nil
		r.cluster.Operator.Restart()
	})
}

// garbageCollector makes the garbage collector discover new kinds.
func (r *restarts) garbageCollector(env *framework.Env) {
	r.await("garbage collector", func() {
		if err := r.cluster.RestartGarbageCollector(framework.CleanupContext(env.T)); err != nil {
			env.T.Error(err)
		}
	})
}

func (r *restarts) await(component string, restart func()) {
	done := make(chan struct{})
	r.update(func() {
		if r.pending == nil {
			r.pending = map[string]func(){}
		}
		r.pending[component], r.waiting = restart, append(r.waiting, done)
	})
	<-done
}

func (r *restarts) update(change func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if change(); len(r.waiting) < r.running {
		return
	}
	for _, restart := range r.pending {
		restart()
	}
	for _, done := range r.waiting {
		close(done)
	}
	r.pending, r.waiting = nil, nil
}
