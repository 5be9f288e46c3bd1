// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package placement

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestPlace(t *testing.T) {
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
			others:   []Replica{{Namespace: "b", Name: "notebook", GPUs: 4, Cluster: "east"}},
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
				{Namespace: "b", Name: "waiting", GPUs: 4},
				{Namespace: "b", Name: "elsewhere", GPUs: 4, Cluster: "north"},
			},
			own:  []Replica{{Namespace: "a", Name: "chat-0", GPUs: 4}},
			want: []string{"east"},
		},
		"PlacedStay": {
			reason:   "a replica does not move to a cluster that has become emptier than its own",
			clusters: []Cluster{{Name: "east", GPUs: 8}, {Name: "west", GPUs: 64}},
			own:      []Replica{{Namespace: "a", Name: "chat-0", GPUs: 4, Cluster: "east"}},
			want:     []string{"east"},
		},
		"ClusterNoLongerReady": {
			reason:   "replicas on an unready cluster move if there is capacity",
			clusters: []Cluster{{Name: "east", GPUs: 4}},
			own: []Replica{
				{Namespace: "a", Name: "chat-0", GPUs: 4, Cluster: "west"},
				{Namespace: "a", Name: "chat-1", GPUs: 4, Cluster: "west"},
			},
			want: []string{"east", ""},
		},
		"OvercommittedStays": {
			reason:   "a replica stays on an overcommitted cluster",
			clusters: []Cluster{{Name: "east", GPUs: 4}, {Name: "west", GPUs: 4}},
			others:   []Replica{{Namespace: "b", Name: "embed-0", GPUs: 4, Cluster: "east"}},
			own:      []Replica{{Namespace: "a", Name: "chat-0", GPUs: 4, Cluster: "east"}},
			want:     []string{"east"},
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
