// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"path/filepath"
	"regexp"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/yaml"
)

// A query is an alerting rule, or the target of a panel.
type query struct {
	Alert   string `json:"alert"`
	Expr    string `json:"expr"`
	Instant bool   `json:"instant"`
}

type panel struct {
	Title   string  `json:"title"`
	Type    string  `json:"type"`
	Targets []query `json:"targets"`
}

// monitoring reads the alerting rules and the panels of the dashboard.
func monitoring(t *testing.T) (rules []query, panels []panel) {
	t.Helper()
	var content struct {
		Panels []panel `json:"panels"`
		Spec   struct {
			Groups []struct {
				Rules []query `json:"rules"`
			} `json:"groups"`
		} `json:"spec"`
	}
	for _, name := range []string{"rules.yaml", "dashboard.json"} {
		if err := yaml.Unmarshal([]byte(read(t, filepath.Join(root, "config/prometheus", name))), &content); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
	}
	for _, group := range content.Spec.Groups {
		rules = append(rules, group.Rules...)
	}
	if len(rules) == 0 || len(content.Panels) == 0 {
		t.Fatalf("found %d rules and %d panels", len(rules), len(content.Panels))
	}
	return rules, content.Panels
}

var (
	// notAMetric matches strings, selectors, ranges, lists of labels, function names and keywords.
	notAMetric = regexp.MustCompile(`"[^"]*"|\{[^}]*\}|\[[^]]*\]|\w+ (by|without|on) \([^)]*\)|\w+\(|\b(and|or|unless|bool)\b`)
	metricName = regexp.MustCompile(`\b[a-zA-Z_]\w*`)
)

// TestMetricsMatchDocumentation and TestRuntimeMetricsAreExported show that a running operator
// exports the documented metrics.
func TestQueriesNameOnlyExportedMetrics(t *testing.T) {
	const page = "docs/reference/metrics.md"
	exported := sets.New(documented(t, page, "(?m)^\\| `(\\w+)` \\| (?:gauge|counter) ")...)
	for _, name := range documented(t, page, "(?m)^\\| `(\\w+)` \\| histogram ") {
		exported.Insert(name+"_bucket", name+"_count", name+"_sum")
	}
	check := func(where, expr string) {
		names := metricName.FindAllString(notAMetric.ReplaceAllString(expr, " "), -1)
		if len(names) == 0 || !exported.HasAll(names...) {
			t.Errorf("%s names the metrics %q, which are not all in %s", where, names, page)
		}
	}

	rules, panels := monitoring(t)
	for _, rule := range rules {
		check(rule.Alert, rule.Expr)
	}
	for _, p := range panels {
		for _, target := range p.Targets {
			check(p.Title, target.Expr)
		}
	}
	forEachName(t, allText, "(?s)```promql\n(.*?)```", func(document string, match []string) { check(document, match[1]) })
}

// With a range query, a tile would keep its last value while the operator is down.
func TestTilesUseInstantQueries(t *testing.T) {
	_, panels := monitoring(t)
	for _, p := range panels {
		if p.Type == "stat" && !p.Targets[0].Instant {
			t.Errorf("the tile %q has a range query", p.Title)
		}
	}
}

func TestEveryAlertHasARunbookSection(t *testing.T) {
	rules, _ := monitoring(t)
	alerts := sets.New[string]()
	for _, rule := range rules {
		alerts.Insert(rule.Alert)
	}
	if diff := cmp.Diff(sets.List(alerts), documented(t, "docs/operate/runbook.md", `(?m)^## (Crosswatch\w+)$`)); diff != "" {
		t.Errorf("-alerts +sections:\n%s", diff)
	}
}
