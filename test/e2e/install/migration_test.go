// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package install

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/crosswatch-io/crosswatch/test/framework"
)

// shellBlocks returns the sh code blocks under a second-level heading of a page in docs.
func shellBlocks(t *testing.T, page, heading string) []string {
	t.Helper()
	document, err := os.ReadFile(framework.Path("docs/" + page))
	framework.Must(t, err)
	_, section, _ := strings.Cut(string(document), "\n## "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n## ")
	matches := regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(section, -1)
	if len(matches) == 0 {
		t.Fatalf("%s has no commands under %q", page, heading)
	}
	blocks := make([]string, len(matches))
	for i, match := range matches {
		blocks[i] = match[1]
	}
	return blocks
}

// Crossplane does not run, so a first operator binds the claim in its place.
func TestMigrationGuideCommands(t *testing.T) {
	s, dir := newTakeover(t), t.TempDir()
	c := s.cluster
	for _, link := range []string{"config", "hack"} {
		s.Must(os.Symlink(framework.Path(link), filepath.Join(dir, link)))
	}
	follow := func(heading string) {
		c.bash(dir, strings.Join(shellBlocks(t, "migrate/replace-crossplane.md", heading), ""))
	}
	for _, deployment := range []string{"crossplane", "crossplane-rbac-manager"} {
		c.kubectl("create", "deployment", deployment, "-n", crossplaneNamespace, "--image=crossplane")
	}
	s.start("marker")
	c.eventually(func(string) bool { return true }, "apply", "-f", "testdata/claim.yaml") // until the claim's CRD exists
	c.eventually(equals("True"), "get", "ticket/first", "-o", statusOf("Synced"))
	c.eventually(equals("False"), "get", "xtickets", "-o", "jsonpath={.items[*].status.conditions[?(@.type=='Synced')].status}")
	c.stop()
	c.kubectl("delete", "dependencywatchstatus", "--all")

	follow("Prepare")
	inventory, err := os.ReadFile(filepath.Join(dir, "before.txt"))
	s.Must(err)
	for _, want := range []string{`Provider /provider-a uid=\S+ Healthy=True$`, `ProviderRevision `, `Ticket default/first uid=\S+ Synced=True`, `XTicket /first-`} {
		if !regexp.MustCompile("(?m)^" + want).Match(inventory) {
			t.Errorf("the inventory has no line like %q:\n%s", want, inventory)
		}
	}
	follow("Take over")
	s.startOperator()
	follow("Verify")
	c.stop()
	follow("Roll back")
}
