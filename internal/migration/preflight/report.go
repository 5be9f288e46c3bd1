// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preflight

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"
)

// Severity describes how a finding affects the migration.
type Severity string

const (
	// Blocker means that the migration would fail, or break something.
	Blocker Severity = "Blocker"
	// Warning means that a setting must be carried over, or that behavior changes.
	Warning Severity = "Warning"
	// Unknown means that the check could not determine the answer.
	Unknown Severity = "Unknown"
	// Info describes a difference that usually needs no action.
	Info Severity = "Info"
)

// Severities returns all severities in the order of a report.
func Severities() []Severity { return []Severity{Blocker, Warning, Unknown, Info} }

// A Check is the stable name of a class of findings. docs/migrate/check.md describes each one.
type Check string

const (
	checkActivation     Check = "activation"
	checkBindings       Check = "role-bindings"
	checkComposed       Check = "composed-resources"
	checkComposites     Check = "xrs"
	checkCompositions   Check = "compositions"
	checkDefinitions    Check = "xrds"
	checkFlags          Check = "flags"
	checkIncomplete     Check = "incomplete"
	checkInstallation   Check = "installation"
	checkOperations     Check = "operations"
	checkPackages       Check = "packages"
	checkProtection     Check = "protection"
	checkRBAC           Check = "rbac"
	checkRemoved        Check = "removed-features"
	checkRollback       Check = "rollback"
	checkRunTime        Check = "run-time"
	checkSecrets        Check = "cross-namespace-secrets"
	checkSignatures     Check = "signatures"
	checkStoredVersions Check = "stored-versions"
	checkTTL            Check = "ttl"
	checkUsages         Check = "usages"
	checkVersions       Check = "versions"
)

// CheckRelease is the check of a takeover for the other objects in Crossplane's Helm release or Application.
// Run only reports its findings, because it reads no Secrets. See Options.Found.
const CheckRelease Check = "release"

// Checks returns the names of all checks, sorted.
func Checks() []Check {
	return []Check{
		checkActivation, checkComposed, checkCompositions, checkSecrets, checkFlags, checkIncomplete, checkInstallation,
		checkOperations, checkPackages, checkProtection, checkRBAC, CheckRelease, checkRemoved, checkBindings, checkRollback, checkRunTime,
		checkSignatures, checkStoredVersions, checkTTL, checkUsages, checkVersions, checkDefinitions, checkComposites,
	}
}

// A Problem is a difference between Crossplane and Crosswatch, and its remedy.
type Problem struct {
	Severity Severity `json:"severity"`
	Check    Check    `json:"check"`
	Message  string   `json:"message"`
	// Fix is one line of prose. Any further lines are shell commands.
	Fix string `json:"fix"`
}

// IsNote reports whether the problem needs no decision before a takeover, and does not concern protected data.
func (p Problem) IsNote() bool {
	if p.Severity == Info {
		return p.Check != checkProtection
	}
	return p.Check == checkRunTime || p.Check == checkTTL // Every cluster has these.
}

// A Finding is a problem and the objects that have it.
type Finding struct {
	Problem

	// Objects are sorted, and have the form "Kind name" or "Kind namespace/name".
	Objects []string `json:"objects,omitempty"`
}

// A Report is the result of Run.
type Report struct {
	// CrossplaneVersion and CrossplaneNamespace are empty if they are unknown.
	CrossplaneVersion   string `json:"crossplaneVersion,omitempty"`
	CrossplaneNamespace string `json:"crossplaneNamespace,omitempty"`
	// XRs is the number of XRs that were checked.
	XRs int `json:"xrs"`
	// Complete is false if some objects could not be read, so blockers may be missing.
	Complete bool `json:"complete"`
	// Findings are sorted by severity, check and message.
	Findings []Finding `json:"findings"`
	// Ignored is the number of findings that Options.Ignore removed.
	Ignored int `json:"ignored,omitempty"`
}

// Count returns the number of findings with the severity.
func (r *Report) Count(severity Severity) int {
	n := 0
	for _, f := range r.Findings {
		if f.Severity == severity {
			n++
		}
	}
	return n
}

// Inconclusive reports whether the report is incomplete, unless that check was ignored.
func (r *Report) Inconclusive() bool {
	return slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.Check == checkIncomplete })
}

// Refusing returns the sorted names of the checks that have a blocker or are incomplete.
func (r *Report) Refusing() []string {
	names := sets.New[string]()
	for _, f := range r.Findings {
		if f.Severity == Blocker || f.Check == checkIncomplete {
			names.Insert(string(f.Check))
		}
	}
	return sets.List(names)
}

// findings groups objects by problem, so that a problem of many XRs is reported once.
type findings map[Problem]sets.Set[string]

// add records a problem. The object is empty if the problem concerns the whole cluster.
func (f findings) add(severity Severity, check Check, object, message, fix string) {
	p := Problem{Severity: severity, Check: check, Message: message, Fix: fix}
	if f[p] == nil {
		f[p] = sets.New[string]()
	}
	if object != "" {
		f[p].Insert(object)
	}
}

func (f findings) report(ignore []Check) *Report {
	r := &Report{Complete: true, Findings: []Finding{}}
	for p, objects := range f {
		r.Complete = r.Complete && p.Check != checkIncomplete
		if slices.Contains(ignore, p.Check) {
			r.Ignored++
			continue
		}
		r.Findings = append(r.Findings, Finding{Problem: p, Objects: sets.List(objects)})
	}
	order := Severities()
	slices.SortFunc(r.Findings, func(a, b Finding) int {
		return cmp.Or(slices.Index(order, a.Severity)-slices.Index(order, b.Severity),
			cmp.Compare(a.Check, b.Check), cmp.Compare(a.Message, b.Message), cmp.Compare(a.Fix, b.Fix))
	})
	return r
}
