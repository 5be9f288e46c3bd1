// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"flag"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func parseArgs(args string) (Options, []*flag.Flag, error) {
	o := NewOptions()
	args, rbacManager := strings.CutPrefix(args, RBACManagerCommand)
	ignored, err := o.ParseFlags(flag.NewFlagSet("test", flag.ContinueOnError), rbacManager, strings.Fields(args))
	return o, ignored, err
}

func TestCrossplaneFlagsSetTheirEquivalents(t *testing.T) {
	for _, tc := range []struct {
		crossplane, equivalent string
		ignored                int
	}{
		{"-d -l -n a -s 5m -c /b", "--log-level=debug --leader-elect --namespace=a --sync-interval=5m --xpkg-cache-dir=/b", 0},
		{"--leader-elect --leader-election=false --debug=false", "", 0},
		{"--max-reconcile-rate 7 --profile=:1", "--max-concurrent-reconciles=7 --pprof-bind-address=:1", 0},
		{"--metrics-port=1", "--metrics-bind-address=:1 --metrics-secure=false", 0},
		{"--health-probe-port=1 --webhook-port=2 --enable-webhooks", "--health-probe-bind-address=:1 --webhook-bind-address=:2", 0},
		{"--enable-webhooks=false --webhook-port=2", "--webhook-bind-address=0", 0},
		{"--enable-function-response-cache=0", "--function-cache-bytes=0", 0},
		{"--enable-usages --enable-function-response-cache --enable-pipeline-inspector=false", "", 0},
		{"--enable-function-controlled-deletion --enable-pipeline-oci-references --enable-composition-revision-gc", "--enable-composition-revision-gc", 0},
		{"--poll-interval=5m --circuit-breaker-burst=500.0", "", 2},
		{"rbac-manager --debug --max-reconcile-rate=5", "--log-level=debug", 1},
	} {
		got, ignored, err := parseArgs(tc.crossplane)
		if err != nil || len(ignored) != tc.ignored {
			t.Errorf("%s: ignored %d flags, want %d; error: %v", tc.crossplane, len(ignored), tc.ignored, err)
		}
		want, _, err := parseArgs(tc.equivalent)
		if diff := cmp.Diff(want, got); diff != "" || err != nil {
			t.Errorf("%s: error: %v; options (-want +got):\n%s", tc.crossplane, err, diff)
		}
	}
}

func TestEachRejectedCrossplaneFlagNamesItsEquivalent(t *testing.T) {
	_, _, err := parseArgs("--enable-pipeline-inspector --registry r.io --enable-realtime-compositions=false --tls-server-certs-dir=/tls")
	for _, want := range []string{"--inspect", "ImageConfig", "WatchPolicy", "--webhook-certificate-secret"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error does not name %s: %v", want, err)
		}
	}
}

func TestCrossplaneFlagsAreDocumented(t *testing.T) {
	page, err := os.ReadFile(flagsPage)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range slices.Concat(operatorCrossplaneFlags, rbacManagerCrossplaneFlags) {
		for name := range strings.FieldsSeq(c.names) {
			if !strings.Contains(string(page), "-"+name+"`") {
				t.Errorf("docs/reference/flags.md does not list --%s", name)
			}
		}
	}
}
