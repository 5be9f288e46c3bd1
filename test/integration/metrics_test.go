// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build ci

package integration

import (
	"fmt"
	"os"
	"regexp"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	ctrlmetrics "sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/crosswatch-io/crosswatch/test/framework"
	"github.com/crosswatch-io/crosswatch/test/framework/scenario"
)

// Some of these metrics need the webhooks and the package manager, which TestMetricsMatchDocumentation lacks.
func TestRuntimeMetricsAreExported(t *testing.T) {
	env := framework.Parallel(t)
	composition := env.Compose(framework.AppKind, "nothing", scenario.ComposeNothing)
	env.SettledRevision(env.CreateXR(framework.AppKind, "app", framework.ComposedBy(composition)))

	for _, name := range []string{"webhook", "crossplane-root-ca", "crossplane-tls-client"} {
		env.Eventually("the expiration of certificate "+name, func() (bool, string) {
			seconds := framework.Metric(t, "crosswatch_certificate_expiration_timestamp_seconds", map[string]string{"certificate": name})
			return time.Until(time.Unix(int64(seconds), 0)) > time.Hour, fmt.Sprint(seconds)
		})
	}

	page, err := os.ReadFile("../../docs/reference/metrics.md")
	env.Must(err)
	rows := regexp.MustCompile("(?m)^\\| `((?:controller_runtime|workqueue|go|process)_\\w+)`").FindAllStringSubmatch(string(page), -1)
	if len(rows) == 0 {
		t.Fatal("the page has no runtime metrics")
	}
	for _, row := range rows {
		if n, err := testutil.GatherAndCount(ctrlmetrics.Registry, row[1]); n == 0 {
			t.Errorf("%s is documented, but not exported; error: %v", row[1], err)
		}
	}
}
