// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package placement

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestPlace(t *testing.T) {
	morning := time.Date(2030, 1, 1, 8, 0, 0, 0, time.UTC)
	noon := morning.Add(4 * time.Hour)

	cases := map[string]struct {
		reason   string
		clusters []Cluster
		others   []Replica
		own      []Replica
		want     []string
	}{
		"NothingWanted": {
			reason:   "a deployment of no replicas needs no cluster",
			clusters: []Cluster{{Name: "east", GPUs: 8}},
			want:     []string{},
		},
		"NoCluster": {
			reason: "without clusters nothing can be placed, which is not an error",
			own:    []Replica{{Namespace: "a", Name: "chat-0", GPUs: 1}},
			want:   []string{""},
		},
		"MostFreeCapacityFirst": {
			reason:   "replicas spread to the cluster with the most free GPUs, and each placement counts for the next",
			clusters: []Cluster{{Name: "east", GPUs: 8}, {Name: "west", GPUs: 6}},
			own: []Replica{
				{Namespace: "a", Name: "chat-0", GPUs: 4},
				{Namespace: "a", Name: "chat-1", GPUs: 4},
				{Namespace: "a", Name: "chat-2", GPUs: 4},
				{Namespace: "a", Name: "chat-3", GPUs: 4},
			},
			want: []string{"east", "west", "east", ""},
		},
		"EqualClustersByName": {
			reason:   "ties are broken by name for determinism",
			clusters: []Cluster{{Name: "west", GPUs: 8}, {Name: "east", GPUs: 8}},
			own:      []Replica{{Namespace: "a", Name: "chat-0", GPUs: 4}},
			want:     []string{"east"},
		},
		"OthersTakeCapacity": {
			reason:   "replicas in every namespace use up a cluster",
			clusters: []Cluster{{Name: "east", GPUs: 8}},
			others:   []Replica{{Namespace: "b", Name: "notebook", GPUs: 4, Cluster: "east", Created: morning}},
			own: []Replica{
				{Namespace: "a", Name: "chat-0", GPUs: 4},
				{Namespace: "a", Name: "chat-1", GPUs: 4},
			},
			want: []string{"east", ""},
		},
		"OthersUnplacedOrElsewhere": {
			reason:   "unscheduled replicas and those on unready clusters use no capacity",
			clusters: []Cluster{{Name: "east", GPUs: 4}},
			others: []Replica{
				{Namespace: "b", Name: "waiting", GPUs: 4, Created: morning},
				{Namespace: "b", Name: "elsewhere", GPUs: 4, Cluster: "north", Created: morning},
			},
			own:  []Replica{{Namespace: "a", Name: "chat-0", GPUs: 4}},
			want: []string{"east"},
		},
		"PlacedStay": {
			reason:   "a replica does not move to a cluster that has become emptier than its own",
			clusters: []Cluster{{Name: "east", GPUs: 8}, {Name: "west", GPUs: 64}},
			own:      []Replica{{Namespace: "a", Name: "chat-0", GPUs: 4, Cluster: "east", Created: morning}},
			want:     []string{"east"},
		},
		"ClusterNoLongerReady": {
			reason:   "replicas on an unready cluster move if there is capacity",
			clusters: []Cluster{{Name: "east", GPUs: 4}},
			own: []Replica{
				{Namespace: "a", Name: "chat-0", GPUs: 4, Cluster: "west", Created: morning},
				{Namespace: "a", Name: "chat-1", GPUs: 4, Cluster: "west", Created: morning},
			},
			want: []string{"east", ""},
		},
		"OvercommittedNewerMoves": {
			reason:   "the newer replica leaves an overcommitted cluster",
			clusters: []Cluster{{Name: "east", GPUs: 4}, {Name: "west", GPUs: 4}},
			others:   []Replica{{Namespace: "b", Name: "embed-0", GPUs: 4, Cluster: "east", Created: morning}},
			own:      []Replica{{Namespace: "a", Name: "chat-0", GPUs: 4, Cluster: "east", Created: noon}},
			want:     []string{"west"},
		},
		"OvercommittedOlderStays": {
			reason:   "the older replica stays on an overcommitted cluster",
			clusters: []Cluster{{Name: "east", GPUs: 4}, {Name: "west", GPUs: 4}},
			others:   []Replica{{Namespace: "b", Name: "embed-0", GPUs: 4, Cluster: "east", Created: noon}},
			own:      []Replica{{Namespace: "a", Name: "chat-0", GPUs: 4, Cluster: "east", Created: morning}},
			want:     []string{"east"},
		},
		"OvercommittedSameAge": {
			reason:   "timestamps have a resolution of one second, so names break the tie",
			clusters: []Cluster{{Name: "east", GPUs: 4}},
			others:   []Replica{{Namespace: "a", Name: "embed-0", GPUs: 4, Cluster: "east", Created: morning}},
			own:      []Replica{{Namespace: "a", Name: "chat-0", GPUs: 4, Cluster: "east", Created: morning}},
			want:     []string{"east"},
		},
		"OvercommittedSmallOneFits": {
			reason:   "a replica that must leave anyway does not displace a newer one that fits",
			clusters: []Cluster{{Name: "east", GPUs: 8}},
			others: []Replica{
				{Namespace: "b", Name: "embed-0", GPUs: 4, Cluster: "east", Created: morning},
				{Namespace: "b", Name: "embed-1", GPUs: 8, Cluster: "east", Created: morning},
			},
			own:  []Replica{{Namespace: "a", Name: "chat-0", GPUs: 4, Cluster: "east", Created: noon}},
			want: []string{"east"},
		},
		"ExceedsClusterCapacity": {
			reason:   "a replica that needs more than before leaves if that no longer fits",
			clusters: []Cluster{{Name: "east", GPUs: 4}, {Name: "west", GPUs: 8}},
			own:      []Replica{{Namespace: "a", Name: "chat-0", GPUs: 8, Cluster: "east", Created: morning}},
			want:     []string{"west"},
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			clusters, others, own := slices.Clone(tc.clusters), slices.Clone(tc.others), slices.Clone(tc.own)
			got := Place(tc.clusters, tc.others, tc.own)
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\nPlace(...): -want, +got:\n%s", tc.reason, diff)
			}
			if diff := cmp.Diff([]any{clusters, others, own}, []any{tc.clusters, tc.others, tc.own}); diff != "" {
				t.Errorf("arguments changed: -before, +after:\n%s", diff)
			}
		})
	}
}
