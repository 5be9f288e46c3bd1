// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package safety

import (
	"fmt"
	"math/rand/v2"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/holdtest"
)

// A keptMove applies and deletes an XR or claim, and leaves databases behind.
type keptMove struct {
	name string
	play func(*holdtest.Databases)
}

// departures come first, while no Secret is kept. A permanent label would hide a mistake in them.
var departures = []keptMove{
	{"observe, and delete the root", (*holdtest.Databases).ObserveAndDelete},
	{"apply the root again without the policy", (*holdtest.Databases).ReapplyWithoutPolicy},
	{"delete a resource in haste", (*holdtest.Databases).DeleteResourceInHaste},
	{"orphan, and delete the root", (*holdtest.Databases).OrphanAndDelete},
	{"observe, and omit", (*holdtest.Databases).ObserveAndOmit},
	{"destroy namesakes of another kind", (*holdtest.Databases).DestroyNamesakes},
	{"delete the root in haste", (*holdtest.Databases).DeleteRootInHaste},
}

// returns find the Secrets that a departure has left.
var returns = []keptMove{
	{"recreate the root", (*holdtest.Databases).OrphanAndDelete},
	{"import twice", (*holdtest.Databases).ImportTwice},
	{"hand a claim over, or apply an XR again without the policy", func(env *holdtest.Databases) {
		if !env.Claimed { // A namespaced XR reaches no Secret of another namespace.
			env.ReapplyWithoutPolicy()
			return
		}
		env.HandOver()
	}},
}

// playKeptSecrets plays a departure and a return. The numbers of layouts, departures and returns are coprime, so
// consecutive seeds reach every combination.
func playKeptSecrets(base *framework.Env, seed uint64) {
	random := rand.New(rand.NewPCG(seed, 4))
	var sources []holdtest.Source
	for _, i := range random.Perm(len(holdtest.Sources))[:2] {
		sources = append(sources, holdtest.Sources[i])
	}
	env := holdtest.NewDatabases(base, holdtest.Layouts[int(seed)%len(holdtest.Layouts)], sources...)
	if env.Cluster.IsSimulated() {
		env.Disturb = func() func() { return base.Disturb(random, slices.Concat(framework.Delays, framework.Failures)...) }
	}
	for _, move := range []keptMove{departures[int(seed)%len(departures)], returns[int(seed)%len(returns)]} {
		env.Propagation = []metav1.DeletionPropagation{metav1.DeletePropagationBackground, metav1.DeletePropagationForeground}[random.IntN(2)]
		step := fmt.Sprintf("%s: %s, with the Secrets %q, %s", env.Layout, move.name, sources, env.Propagation)
		env.T.Log(step)
		env.Cluster.Notef("STEP: %s", step)
		move.play(env)
	}
}
