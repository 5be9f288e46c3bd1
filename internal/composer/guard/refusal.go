// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package guard

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/protection"
	"github.com/crosswatch-io/crosswatch/internal/redact"
	"github.com/crosswatch-io/crosswatch/internal/xr"
)

// ErrRefused means that the pipeline changes an address that a managed resource must keep, or the
// namespace of an existing object.
var ErrRefused = errors.New("until then, the XR applies and deletes nothing")

// Refuse returns the error that stops an XR, or nil if all refusals are nil. It wraps ErrRefused.
func Refuse(refusals []error) error {
	joined := errors.Join(refusals...)
	if joined == nil {
		return nil
	}
	return fmt.Errorf("%w; %w", joined, ErrRefused)
}

// Confine returns the error that stops the XR, or nil if all refusals are confined to namespaces. A cluster-scoped XR can serve
// many teams, so its other namespaces must still get their rotations and revocations.
func Confine(x xr.XR, refusals ...model.Refusal) error {
	var errs []error
	needsEdit := false
	for _, r := range refusals {
		if x.GetNamespace() != "" || r.Object.Namespace == "" {
			errs = append(errs, r.Err)
			needsEdit = needsEdit || r.NeedsEdit
		}
	}
	if needsEdit {
		return Refuse(errs)
	}
	return errors.Join(errs...)
}

// Refusal describes the refused changes of one resource. Its message is redacted.
func Refusal(v *model.Values, res *model.Resource, class protection.Class, changes []Change) error {
	public := publicTexts(v)
	secrets := v.Desired.Pipeline.Secrets
	command := confirmation(model.KubectlTarget(res.Ref), changes)
	clauses := make([]string, len(changes))
	for i, c := range changes {
		printable := secrets.TextExcept(c.To, public...)
		if printable != c.To {
			command = "edit " + model.KubectlTarget(res.Ref)
		}
		clauses[i] = fmt.Sprintf("from %q to %q", c.From, printable)
		if i > 0 {
			clauses[i] = "its " + c.Name + " " + clauses[i]
		}
	}
	advice := "which would abandon its data: " + remedy(changes, command)
	if class != protection.Protected {
		advice = "which would leave the former external resource in force: revert the change, or give the resource another resource name " +
			"and metadata.name, which deletes the former one. To leave it in force, confirm the change with `kubectl " + command + "`"
	}
	prefix := xr.RefusalPrefix(secrets.TextExcept(res.Name, public...), changes[0].Name, class == protection.Protected)
	return redact.SafeError(fmt.Sprintf("%s %s %s, %s", prefix, res.Ref, strings.Join(clauses, " and "), advice))
}

// remedy warns that the command cannot unblock a rollout: the stable revision still returns the old
// address, which would be refused in turn. Only an edited external name stays without a refusal.
func remedy(changes []Change, command string) string {
	if changesOnlyName(changes) {
		return "revert the change, or confirm it with `kubectl " + command + "`"
	}
	return "revert the change, or confirm it. Under a RolloutPolicy, use two releases, " +
		`as in "Rename a ProviderConfig" in examples/refactoring/README.md. ` +
		"Otherwise, run `kubectl " + command + "`"
}

func changesOnlyName(changes []Change) bool {
	return len(changes) == 1 && changes[0].AddressPart == protection.ExternalName
}

// Abandonment describes an applied change of an external name. The message is redacted.
func Abandonment(v *model.Values, res *model.Resource, from, to string) string {
	message := fmt.Sprintf("resource %q: the external name of %s changes from %q to %q, "+
		"which abandons the external resource and its data: revert the change to go on using them", res.Name, res.Ref, from, to)
	return v.Desired.Pipeline.Secrets.TextExcept(message, publicTexts(v)...)
}

// publicTexts returns the texts that a message about an address may quote. A desired value may come
// from a Secret, but connection details often repeat public ones.
func publicTexts(v *model.Values) []string {
	return append(v.PublicNames(), fmt.Sprint(v.Job.XR.Object["spec"]))
}

// confirmation returns the kubectl arguments that make all changes in one write, so that the
// provider never sees a mixture of two addresses.
func confirmation(target string, changes []Change) string {
	if changesOnlyName(changes) {
		return fmt.Sprintf("annotate %s --overwrite %s=%s", target, v1.AnnotationExternalName, shellQuote(changes[0].To))
	}
	patch := map[string]any{}
	for _, c := range changes {
		var value any
		if c.To != "" {
			value = c.To
		}
		_ = unstructured.SetNestedField(patch, value, c.Path...) // No part is below another.
	}
	body, _ := json.Marshal(patch) //nolint:errchkjson // The values are strings.
	return fmt.Sprintf("patch %s --type=merge -p %s", target, shellQuote(string(body)))
}

var shellWord = regexp.MustCompile(`^[\w./:@-]+$`)

// shellQuote keeps a tenant's input from adding to a command that an administrator copies.
func shellQuote(word string) string {
	if shellWord.MatchString(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}
