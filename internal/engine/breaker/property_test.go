// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package breaker

import (
	"testing"
	"time"

	"pgregory.net/rapid"
)

// model is a reference implementation that refills the budget tick by tick.
type model struct {
	settings       Settings
	budget         time.Duration // capacity
	spent          time.Duration
	bypassed       time.Duration
	open           bool
	delay          time.Duration
	sinceReconcile time.Duration // or since the last charge
}

func (m *model) advance(d time.Duration) {
	for ; d > 0; d -= tick {
		m.spent = max(0, m.spent-tick)
		m.bypassed = max(0, m.bypassed-tick)
		m.sinceReconcile += tick
	}
}

func (m *model) start() (closed bool) {
	bypasses := m.wait() > 0 && m.shortWait() == 0
	m.sinceReconcile = 0
	if !m.open || m.spent > max(0, m.budget-m.settings.Recovery) {
		if bypasses {
			m.bypassed += m.settings.Refill
		}
		return false
	}
	m.open = false
	return true
}

func (m *model) charge(c Charge) (opened bool) {
	m.budget = time.Duration(m.settings.Budget+c.Dependencies*m.settings.PerDependency) * m.settings.Refill
	m.sinceReconcile = 0
	if !m.open {
		m.spent += m.settings.Refill
		if m.spent > m.budget {
			m.open, m.delay, m.spent = true, m.settings.Refill, max(m.budget, m.settings.Recovery)
			return true
		}
		return false
	}
	if c.Rewrote {
		m.delay *= 2
		if m.delay > m.settings.MaxDelay {
			m.delay = m.settings.MaxDelay
		}
		m.spent += m.delay + m.delay
	} else {
		m.spent += m.settings.Refill + m.settings.Refill
	}
	if limit := max(m.budget, m.settings.Recovery); m.spent > limit {
		m.spent = limit
	}
	return false
}

func (m *model) wait() time.Duration {
	if !m.open || m.sinceReconcile >= m.delay {
		return 0
	}
	return m.delay - m.sinceReconcile
}

func (m *model) shortWait() time.Duration {
	excess := m.bypassed - time.Duration(m.settings.Bypasses)*m.settings.Refill
	if excess <= 0 {
		return 0
	}
	return min(excess, m.wait())
}

// tick is the test's time resolution.
const tick = 250 * time.Millisecond

func TestBreakerAgreesWithModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		settings := Settings{
			Budget:        rapid.IntRange(1, 12).Draw(t, "budget"),
			PerDependency: rapid.IntRange(0, 3).Draw(t, "per dependency"),
			Bypasses:      rapid.IntRange(0, 3).Draw(t, "bypasses"),
			Refill:        time.Second,
			MaxDelay:      time.Duration(rapid.IntRange(1, 8).Draw(t, "longest delay")) * time.Second,
		}
		settings.Recovery = settings.MaxDelay + time.Second
		b, m, now := New(settings), &model{settings: settings}, start

		t.Repeat(map[string]func(*rapid.T){
			"time passes": func(t *rapid.T) {
				d := time.Duration(rapid.IntRange(1, 40).Draw(t, "ticks")) * tick
				now = now.Add(d)
				m.advance(d)
			},
			"a delayed reconcile starts": func(t *rapid.T) {
				d := b.Wait(now)
				now = now.Add(d)
				m.advance(d)
				if got, want := b.Start(now), m.start(); got != want {
					t.Fatalf("closed %t, want %t", got, want)
				}
			},
			"a reconcile starts": func(t *rapid.T) {
				if got, want := b.Start(now), m.start(); got != want {
					t.Fatalf("closed %t, want %t", got, want)
				}
			},
			"a reconcile is charged": func(t *rapid.T) {
				c := Charge{
					Cause:        rapid.SampledFrom([]Object{contested, another}).Draw(t, "cause"),
					Rewrote:      rapid.Bool().Draw(t, "rewrote"),
					Dependencies: rapid.IntRange(0, 2).Draw(t, "dependencies"),
				}
				if got, want := b.Charge(now, c), m.charge(c); got != want {
					t.Fatalf("opened %t, want %t", got, want)
				}
			},
			"": func(t *rapid.T) {
				if _, open := b.Open(); open != m.open {
					t.Fatalf("open %t, want %t", open, m.open)
				}
				if got, want := b.Wait(now), m.wait(); got != want {
					t.Fatalf("wait %s, want %s", got, want)
				}
				if got, want := b.ShortWait(now), m.shortWait(); got != want {
					t.Fatalf("short wait %s, want %s", got, want)
				}
			},
		})
	})
}

// Once the breaker is open, a loop converges to one reconcile per MaxDelay.
func TestLoopRateIsBounded(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		x := newXR(rapid.IntRange(0, 20).Draw(t, "dependencies"))
		latency := time.Duration(rapid.IntRange(1, 900).Draw(t, "latency in ms")) * time.Millisecond
		for !x.reconcile(contested, true) {
			x.after(latency)
		}
		opened, reconciles := x.now, 0
		for x.now.Sub(opened) < time.Hour {
			x.after(max(latency, x.Wait(x.now))).reconcile(contested, true)
			reconciles++
			if !x.isOpen() {
				t.Fatalf("it closed %s after it opened", x.now.Sub(opened))
			}
		}
		if limit := 5 + 120; reconciles > limit {
			t.Errorf("%d reconciles in the hour after it opened, want %d at most", reconciles, limit)
		}
	})
}

// After any history, the delay is at most MaxDelay and an idle breaker closes.
func TestIdleBreakerCloses(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		x := newXR(rapid.IntRange(0, 20).Draw(t, "dependencies"))
		for range rapid.IntRange(0, 2000).Draw(t, "runs") {
			x.after(x.Wait(x.now)).reconcile(contested, rapid.Bool().Draw(t, "rewrote"))
		}
		if got := x.Wait(x.now); got > 30*time.Second {
			t.Fatalf("an event waits for %s", got)
		}
		x.after(time.Minute).Start(x.now)
		if x.isOpen() {
			t.Fatal("it is open after a quiet minute")
		}
	})
}
