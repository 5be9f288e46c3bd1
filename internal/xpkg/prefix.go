// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xpkg

import (
	"cmp"
	"net"
	"net/netip"
	"slices"
	"strings"
)

const dockerHub = "docker.io"

var dockerHubAliases = []string{"index.docker.io", "registry-1.docker.io", "registry.hub.docker.com"}

// A prefixMatch describes how an ImageConfig prefix matches a reference.
type prefixMatch struct {
	// rest is the part of the reference that a rewrite keeps.
	rest string
	// unmatched is the length of the rest of the normalized reference. Unlike the length of the
	// prefix, it does not depend on how the prefix spells its host.
	unmatched int
	// literal is true if the prefix matches without normalization.
	literal bool
}

// compare returns a negative number if m takes precedence over other, and zero for a tie.
func (m prefixMatch) compare(other prefixMatch) int {
	switch {
	case m.unmatched != other.unmatched, m.literal == other.literal:
		return cmp.Compare(m.unmatched, other.unmatched)
	case m.literal:
		return -1
	}
	return 1
}

// matchPrefix reports whether ref starts with prefix, as written or after normalization. Otherwise
// another spelling of the same registry would evade a signature policy.
func matchPrefix(ref, prefix string) (prefixMatch, bool) {
	normalized, ok := cutNormalizedPrefix(ref, prefix)
	rest, literal := strings.CutPrefix(ref, prefix)
	if !literal {
		rest = normalized
	}
	if !ok {
		normalized = rest
	}
	return prefixMatch{rest: rest, unmatched: len(normalized), literal: literal}, ok || literal
}

func cutNormalizedPrefix(ref, prefix string) (rest string, ok bool) {
	host, path := splitHost(ref)
	prefixHost, prefixPath := splitHost(prefix)
	host = normalizeHost(host)
	if host != normalizeHost(prefixHost) {
		// A prefix without a slash can end within the host.
		return strings.CutPrefix(host+path, strings.ToLower(prefixHost)+prefixPath)
	}
	if rest, ok = strings.CutPrefix(path, prefixPath); ok || host != dockerHub {
		return rest, ok
	}
	// On Docker Hub, "name" is short for "library/name".
	switch short := strings.TrimPrefix(path, "/library/"); {
	case strings.Count(path, "/") == 1:
		return strings.CutPrefix("/library"+path, prefixPath)
	case !strings.Contains(short, "/"):
		return strings.CutPrefix("/"+short, prefixPath)
	}
	return "", false
}

// splitHost splits a reference before its first slash.
func splitHost(ref string) (host, path string) {
	if i := strings.IndexByte(ref, '/'); i >= 0 {
		return ref[:i], ref[i:]
	}
	return ref, ""
}

// normalizeHost returns one spelling for the host and optional port of a registry.
func normalizeHost(hostPort string) string {
	host, port, err := net.SplitHostPort(hostPort)
	if err != nil {
		host = strings.Trim(hostPort, "[]")
		port = ""
	}
	host = strings.TrimSuffix(strings.ToLower(host), ".")
	if address, err := netip.ParseAddr(host); err == nil {
		host = address.Unmap().String()
		if address.Unmap().Is6() {
			host = "[" + host + "]"
		}
	}
	if slices.Contains(dockerHubAliases, host) {
		host = dockerHub
	}
	port = strings.TrimLeft(port, "0")
	if port == "" || port == "443" {
		return host
	}
	return host + ":" + port
}
