// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"
)

const (
	schemeFile = "file"
	schemeUnix = "unix"

	// maxSocketPath is the maximum length of a Unix socket path on Linux, excluding the trailing
	// NUL.
	maxSocketPath = 107

	dialTimeout = 2 * time.Second
)

// A Destination is an output file, or a Unix socket that a viewer listens on.
type Destination struct {
	scheme string
	path   string
}

// A sink is an open Destination.
type sink interface {
	io.WriteCloser

	// SetWriteDeadline has no effect on regular files.
	SetWriteDeadline(time.Time) error
}

// ParseDestination parses file:/path or unix:/path. The path must be absolute.
func ParseDestination(text string) (Destination, error) {
	scheme, path, _ := strings.Cut(text, ":")
	knownScheme := scheme == schemeFile || scheme == schemeUnix
	if !knownScheme || !filepath.IsAbs(path) {
		return Destination{}, fmt.Errorf("%q is neither file: nor unix: with an absolute path, such as file:/tmp/iterations.jsonl", text)
	}
	if scheme == schemeUnix && len(path) > maxSocketPath {
		return Destination{}, fmt.Errorf("%q has %d bytes in its path, and a unix socket can have no more than %d: choose a shorter one",
			text, len(path), maxSocketPath)
	}
	return Destination{scheme: scheme, path: path}, nil
}

// String returns the text that was parsed.
func (d Destination) String() string { return d.scheme + ":" + d.path }

// open ignores cancellation of ctx, so that the queue can be flushed at shutdown.
func (d Destination) open(ctx context.Context) (sink, error) {
	if d.scheme == schemeFile {
		return openFile(d.path)
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), dialTimeout)
	defer cancel()
	conn, err := (&net.Dialer{}).DialContext(ctx, schemeUnix, d.path)
	if err != nil {
		return nil, fmt.Errorf("cannot connect to %s: %w", d, err)
	}
	return conn, nil
}

// openFile opens a file for appending, creating it with mode 0600 if needed. It terminates an
// incomplete last line.
func openFile(path string) (sink, error) {
	file, err := os.OpenFile(path, os.O_RDWR|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	if err := endLine(file); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

func endLine(file *os.File) error {
	info, err := file.Stat()
	if err != nil {
		return err
	}
	if !info.Mode().IsRegular() || info.Size() == 0 {
		return nil
	}
	last := make([]byte, 1)
	if _, err := file.ReadAt(last, info.Size()-1); err != nil {
		return err
	}
	if last[0] == '\n' {
		return nil
	}
	_, err = file.WriteString("\n")
	return err
}
