// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package outage

import (
	"crypto/rand"
	"crypto/tls"
	"encoding/base64"
	"fmt"
	"os"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/examples/scheduler/function/scheduler"
	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/functions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/autoready"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/certificates"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/environment"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/expressions"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/patches"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/templates"
)

const labelFunction = "pkg.crossplane.io/function"

// handlers returns the implementation of each Function by name.
func (c *restoreCluster) handlers() map[string]functions.Handler {
	return map[string]functions.Handler{
		"function-patch-and-transform": patches.Handle,
		"function-go-templating":       templates.Handle,
		"function-cel":                 expressions.Handle,
		"function-environment-configs": environment.Handle,
		"function-auto-ready":          autoready.Handle,
		"database":                     c.composeDatabase,
		"scheduler": func(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
			return scheduler.Server{}.RunFunction(c.t.Context(), req)
		},
	}
}

// databaseCall records which version of the Composition an XR was reconciled with.
type databaseCall struct{ xr, version string }

// composeDatabase implements the Compositions in testdata/platform.yaml.
func (c *restoreCluster) composeDatabase(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp, xr := respond.To(req), unstructured.Unstructured{Object: respond.Observed(req)}
	if xr.GetKind() == "Stack" {
		respond.Desire(rsp, "database", map[string]any{
			"apiVersion": "example.org/v1", "kind": "Database", "spec": map[string]any{"compositionUpdatePolicy": "Automatic"},
		}, fnv1.Ready_READY_TRUE)
		return rsp, nil
	}
	version := req.GetInput().GetFields()["version"].GetStringValue()
	c.calls.Store(databaseCall{xr: xr.GetName(), version: version}, true)

	observed, _ := respond.ObservedComposed(req, "password")
	password, found, _ := unstructured.NestedString(observed, "data", "password")
	if !found {
		password = base64.StdEncoding.EncodeToString([]byte(rand.Text()))
	}
	metadata := map[string]any{"namespace": "default"}
	if version == currentVersion {
		metadata["labels"] = map[string]any{labelOptional: "true"}
	}
	respond.Desire(rsp, "password", map[string]any{
		"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "data": map[string]any{"password": password},
	}, fnv1.Ready_READY_TRUE)
	respond.Connection(rsp, "password", []byte(password))
	return rsp, nil
}

// runPods stands in for the kubelet: it serves each function Deployment and marks it available.
func (c *restoreCluster) runPods() {
	c.t.Helper()
	list := &appsv1.DeploymentList{}
	framework.Must(c.t, c.client.List(c.t.Context(), list, client.HasLabels{labelFunction}))
	for _, d := range list.Items {
		if !c.pods[d.Name] {
			c.pods[d.Name] = true
			// The port is fixed, so each pod of each test process needs its own address.
			ip := fmt.Sprintf("127.10.%d.%d", os.Getpid()%256, len(c.pods))
			secret := client.ObjectKey{Namespace: d.Namespace, Name: d.Spec.Template.Spec.Volumes[0].Secret.SecretName}
			functions.Serve(c.t, c.handlers()[d.Labels[labelFunction]], functions.Options{TLS: c.serverTLS(secret), Address: ip + ":9443"})
			c.dns.Set(d.Name+"."+d.Namespace, ip)
		}
		if d.Status.ObservedGeneration == d.Generation {
			continue
		}
		patch := client.MergeFrom(d.DeepCopy())
		d.Status = appsv1.DeploymentStatus{
			ObservedGeneration: d.Generation, Replicas: 1, UpdatedReplicas: 1, ReadyReplicas: 1, AvailableReplicas: 1,
			Conditions: []appsv1.DeploymentCondition{{Type: appsv1.DeploymentAvailable, Status: corev1.ConditionTrue}},
		}
		framework.Must(c.t, client.IgnoreNotFound(c.client.Status().Patch(c.t.Context(), &d, patch)))
	}
}

// serverTLS reads the Secret on each handshake, in place of a rollout after a certificate changes.
func (c *restoreCluster) serverTLS(key client.ObjectKey) *tls.Config {
	return &tls.Config{GetConfigForClient: func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		secret := &corev1.Secret{}
		if err := c.client.Get(hello.Context(), key, secret); err != nil {
			return nil, err
		}
		return certificates.Bundle{
			Certificate: secret.Data[certificates.FileCertificate],
			Key:         secret.Data[certificates.FileKey],
			CA:          secret.Data[certificates.FileCA],
		}.ServerConfig()
	}}
}
