// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package statuswatch

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"strings"

	"sigs.k8s.io/cli-utils/pkg/kstatus/status"

	"github.com/crosswatch-io/crosswatch/test/framework"
)

// argoHealth maps a result of kstatus to the equivalent health in Argo CD.
var argoHealth = map[status.Status]string{
	status.CurrentStatus:     "Healthy",
	status.InProgressStatus:  "Progressing",
	status.TerminatingStatus: "Progressing",
	status.FailedStatus:      "Degraded",
}

// checkHealthScript runs the script in another process, because its interpreter is in another module.
func (w *Watch) checkHealthScript() {
	t := w.env.T
	objects := make([]map[string]any, len(w.seen))
	for i, version := range w.seen {
		objects[i] = version.Object
	}
	input, err := json.Marshal(objects)
	w.env.Must(err)
	var stderr strings.Builder
	cmd := exec.CommandContext(context.WithoutCancel(t.Context()), "go", "run", ".")
	cmd.Dir, cmd.Env = framework.Path("config/argocd/test"), append(os.Environ(), "CGO_ENABLED=0")
	cmd.Stdin, cmd.Stderr = bytes.NewReader(input), &stderr
	output, err := cmd.Output()
	results := strings.Fields(string(output))
	if err != nil || len(results) != len(w.seen) {
		t.Fatalf("the health script assessed %d of %d versions: %v\n%s", len(results), len(w.seen), err, &stderr)
	}
	for i, version := range w.seen {
		if results[i] != argoHealth[version.Status] {
			t.Errorf("the health script reports %s, but %s", results[i], version)
		}
	}
}
