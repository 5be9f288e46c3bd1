// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package scheduler is a composition function that places a ModelDeployment's replicas on clusters.
//
// It requires all ready clusters and all replicas in every namespace. A replica that does not fit
// is not created. That is not an error: the XR reports it in its status and Scheduled condition,
// and is reconciled again when a cluster or replica changes.
//
// Clusters and replicas are XRs too. The same function composes them, to keep the example small.
package scheduler

import (
	"context"
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/examples/scheduler/function/placement"
)

const (
	requiredClusters = "ready-clusters"
	requiredReplicas = "replicas"
	composedServer   = "server"

	// ttl is the function SDKs' default. The response depends only on the request, so the
	// Composition raises it with the crosswatch.io/response-ttl annotation.
	ttl = time.Minute
)

// Server implements the function's gRPC service. It is stateless.
type Server struct {
	fnv1.UnimplementedFunctionRunnerServiceServer
}

// RunFunction composes the request's InferenceCluster, ModelReplica or ModelDeployment. It reports
// malformed input as a fatal result and never returns an error.
func (Server) RunFunction(_ context.Context, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := newResponse(req)
	var err error
	switch req.GetObserved().GetComposite().GetResource().GetFields()["kind"].GetStringValue() {
	case kindInferenceCluster:
		err = composeCluster(req, rsp)
	case kindModelReplica:
		err = composeReplica(req, rsp)
	default:
		err = schedule(req, rsp)
	}
	if err != nil {
		fail(rsp, err)
	}
	return rsp, nil
}

// schedule places the replicas of a ModelDeployment.
func schedule(req *fnv1.RunFunctionRequest, rsp *fnv1.RunFunctionResponse) error {
	rsp.Requirements = &fnv1.Requirements{Resources: map[string]*fnv1.ResourceSelector{
		requiredClusters: {
			ApiVersion: apiVersion,
			Kind:       kindInferenceCluster,
			Match: &fnv1.ResourceSelector_MatchLabels{
				MatchLabels: &fnv1.MatchLabels{Labels: map[string]string{labelReady: "true"}},
			},
		},
		requiredReplicas: {ApiVersion: apiVersion, Kind: kindModelReplica},
	}}
	if !hasRequiredResources(req) {
		return nil
	}
	v, err := newView(req)
	if err != nil {
		return err
	}
	return compose(rsp, v, placement.Place(v.clusters, v.others, v.own))
}

// composeCluster publishes a cluster's capacity. A real platform would compose node pools, and
// report the GPUs that it observes in them.
func composeCluster(req *fnv1.RunFunctionRequest, rsp *fnv1.RunFunctionResponse) error {
	cluster, err := read[inferenceCluster](req.GetObserved().GetComposite())
	if err != nil {
		return fmt.Errorf("read the InferenceCluster: %w", err)
	}
	return setStatus(rsp.Desired, map[string]any{"gpus": cluster.Spec.GPUs})
}

// composeReplica composes a ModelServer, which is ready once it has started on the replica's cluster.
func composeReplica(req *fnv1.RunFunctionRequest, rsp *fnv1.RunFunctionResponse) error {
	replica, err := read[modelReplica](req.GetObserved().GetComposite())
	if err != nil {
		return fmt.Errorf("read the ModelReplica: %w", err)
	}
	cluster := replica.Spec.ClusterName
	status, _ := req.GetObserved().GetResources()[composedServer].GetResource().AsMap()["status"].(map[string]any)
	started := cluster != "" && status["clusterName"] == cluster
	server, err := newResource(kindModelServer, replica.Metadata.Name, map[string]any{"clusterName": cluster}, started)
	if err != nil {
		return err
	}
	rsp.Desired.Resources[composedServer] = server
	return nil
}

// newResponse returns a response with the request's desired state.
func newResponse(req *fnv1.RunFunctionRequest) *fnv1.RunFunctionResponse {
	desired := &fnv1.State{Resources: map[string]*fnv1.Resource{}}
	proto.Merge(desired, req.GetDesired())
	return &fnv1.RunFunctionResponse{
		Meta:    &fnv1.ResponseMeta{Tag: req.GetMeta().GetTag(), Ttl: durationpb.New(ttl)},
		Desired: desired,
		Context: req.GetContext(),
	}
}

// hasRequiredResources reports whether the request includes both requirements. A missing entry has
// not been resolved yet, whereas an empty one matched nothing.
func hasRequiredResources(req *fnv1.RunFunctionRequest) bool {
	_, clusters := req.GetRequiredResources()[requiredClusters]
	_, replicas := req.GetRequiredResources()[requiredReplicas]
	return clusters && replicas
}
