// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xr

import (
	"fmt"
	"regexp"
	"strings"
)

// RefusalPrefix starts the Synced message of an XR that refuses to change a part of the address of
// a resource.
func RefusalPrefix(resourceName, part string, protected bool) string {
	prefix := fmt.Sprintf("resource %q: cannot change the %s of", resourceName, part)
	if protected {
		return prefix + " the protected"
	}
	return prefix
}

var refusalPrefix = regexp.MustCompile(`^resource ("(?:[^"\\]|\\.)*"): cannot change the ([A-Za-z ]+?) of (the protected )?`)

// RivalPrefix starts the Synced message of an XR that stops, because a managed resource outside it manages the
// external resource of one of its own.
func RivalPrefix(resourceName, kind string) string {
	return fmt.Sprintf("resource %q: another %s outside this XR already manages", resourceName, kind)
}

var rivalPrefix = regexp.MustCompile(`^resource ("(?:[^"\\]|\\.)*"): another \w+ outside this XR already manages`)

// ConfinedRefusal follows a refusal that does not stop the whole XR, and precedes a namespace.
const ConfinedRefusal = "until then, the XR applies nothing in namespace"

// RefusalForClaim explains the first refusal in an XR's Synced message, or returns "" if there is
// none. It leaves out the addresses, which a tenant may not be allowed to read.
func RefusalForClaim(message string) string {
	effect := "The XR applies and deletes nothing"
	if strings.Contains(message, ConfinedRefusal) {
		effect = "The XR does not apply all of its resources"
	}
	if match := rivalPrefix.FindStringSubmatch(message); match != nil {
		return fmt.Sprintf("%s, because the external name of its resource %s is already in use. "+
			"Choose another name, or ask an administrator.", effect, match[1])
	}
	match := refusalPrefix.FindStringSubmatch(message)
	if match == nil {
		return ""
	}
	subject := fmt.Sprintf("the protected resource %s, which would abandon its data", match[1])
	if match[3] == "" {
		subject = fmt.Sprintf("the resource %s, which would leave the former external resource in force", match[1])
	}
	return fmt.Sprintf("%s, because it cannot change the %s of %s. "+
		"Revert the change, or ask an administrator to confirm it.", effect, match[2], subject)
}
