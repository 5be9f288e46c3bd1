// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xr

import (
	"fmt"
	"regexp"
)

// RefusalPrefix starts the Synced message of an XR that refuses to change a part of the address of
// a protected resource.
func RefusalPrefix(resourceName, part string) string {
	return fmt.Sprintf("resource %q: cannot change the %s of the protected", resourceName, part)
}

var refusalPrefix = regexp.MustCompile(`^resource ("(?:[^"\\]|\\.)*"): cannot change the ([A-Za-z ]+?) of the protected `)

// RefusalForClaim explains the first refusal in an XR's Synced message, or returns "" if there is
// none. It leaves out the addresses, which a tenant may not be allowed to read.
func RefusalForClaim(message string) string {
	match := refusalPrefix.FindStringSubmatch(message)
	if match == nil {
		return ""
	}
	return fmt.Sprintf("The XR applies and deletes nothing, because it cannot change the %s of the protected resource %s, which would abandon its data. "+
		"Revert the change, or ask an administrator to confirm it.", match[2], match[1])
}
