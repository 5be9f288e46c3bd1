// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package controlplane

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
)

// maxAuditLine bounds an entry of the audit log, in bytes.
const maxAuditLine = 1 << 20

// AuditLog reads an audit log that the API server may still be writing.
type AuditLog struct {
	// Path is the path of the log file.
	Path string
	// Memory, if set, replaces the file. It returns the requests received since a time.
	Memory func(since time.Time) []auditv1.Event

	// since excludes requests received earlier. from is the file offset at that time; seeking to it
	// saves seconds of decoding.
	since time.Time
	from  int64
}

// FromNow returns a view of the requests received from now on. It also filters by time, because an
// earlier request may be logged after its effects are visible.
func (l AuditLog) FromNow() (AuditLog, error) {
	since := time.Now()
	if l.Memory != nil {
		return AuditLog{Memory: l.Memory, since: since}, nil
	}
	info, err := os.Stat(l.Path)
	if err != nil {
		return AuditLog{}, fmt.Errorf("cannot stat the audit log: %w", err)
	}
	return AuditLog{Path: l.Path, since: since, from: info.Size()}, nil
}

// Entries returns the entries that match. Lines that lack any of the words are skipped without
// decoding.
func (l AuditLog) Entries(match func(*auditv1.Event) bool, words ...string) ([]auditv1.Event, error) {
	if l.Memory != nil {
		return slices.DeleteFunc(l.Memory(l.since), func(entry auditv1.Event) bool {
			return !hasAll([]byte(entry.RequestURI+entry.User.Username+string(entry.ResponseStatus.Reason)), words) || !match(&entry)
		}), nil
	}
	log, err := os.Open(l.Path)
	if err != nil {
		return nil, fmt.Errorf("cannot open the audit log: %w", err)
	}
	defer func() { _ = log.Close() }()
	if _, err := log.Seek(l.from, io.SeekStart); err != nil {
		return nil, fmt.Errorf("cannot read the audit log: %w", err)
	}

	var entries []auditv1.Event
	lines := bufio.NewScanner(log)
	lines.Buffer(nil, maxAuditLine)
	for lines.Scan() {
		var entry auditv1.Event
		if !hasAll(lines.Bytes(), words) || json.Unmarshal(lines.Bytes(), &entry) != nil {
			continue // the last line may be incomplete
		}
		if !entry.RequestReceivedTimestamp.Time.Before(l.since) && match(&entry) {
			entries = append(entries, entry)
		}
	}
	return entries, lines.Err()
}

func hasAll(line []byte, words []string) bool {
	for _, word := range words {
		if !bytes.Contains(line, []byte(word)) {
			return false
		}
	}
	return true
}
