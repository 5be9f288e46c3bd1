// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package preview

import "context"

// addDenials sets the denial of each requested deletion. The other proposals confirm nothing, because
// the deletion may come before them.
func (s *session) addDenials(ctx context.Context, proposals []*proposal) {
	if s.config.Consent == nil {
		return
	}
	for _, p := range proposals {
		if !p.isDelete || p.before == nil {
			continue
		}
		var err error
		if p.denied, err = s.config.Consent.Denial(ctx, p.before, ""); err != nil {
			p.limitf("cannot check whether the deletion needs a confirmation: %v", err)
		}
	}
}
