// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xcrd

import (
	"strings"
	"testing"

	v1 "github.com/crosswatch-io/crosswatch/api/apiextensions/v1"
)

func TestValidateNames(t *testing.T) {
	cases := map[string]struct {
		name, plural, group string
		want                string // empty if the names are valid
	}{
		"Own":                 {name: "rooms.example.org", plural: "rooms", group: "example.org"},
		"SubdomainOfReserved": {name: "rooms.e2e.crosswatch.io", plural: "rooms", group: "e2e.crosswatch.io"},
		"OtherName":           {name: "rooms.example.org", plural: "certificates", group: "cert-manager.io", want: `must be "certificates.cert-manager.io"`},
		"EveryResource":       {name: "*.example.org", plural: "*", group: "example.org", want: `"*" must be a DNS label`},
		"Subresource":         {name: "pods/exec.example.org", plural: "pods/exec", group: "example.org", want: `"pods/exec" must be a DNS label`},
		"EveryGroup":          {name: "rooms.*", plural: "rooms", group: "*", want: `"*" must be a DNS subdomain`},
		"CoreGroup":           {name: "secrets.", plural: "secrets", group: "", want: `"" must be a DNS subdomain`},
		"BuiltInGroup":        {name: "deployments.apps", plural: "deployments", group: "apps", want: "with at least one dot"},
		"RBAC":                {name: "roles.rbac.authorization.k8s.io", plural: "roles", group: "rbac.authorization.k8s.io", want: "reserved"},
		"DomainItself":        {name: "rooms.k8s.io", plural: "rooms", group: "k8s.io", want: "reserved"},
		"SimilarDomain":       {name: "rooms.myk8s.io", plural: "rooms", group: "myk8s.io"},
		"KubernetesDomain":    {name: "rooms.a.kubernetes.io", plural: "rooms", group: "a.kubernetes.io", want: "reserved"},
		"Compositions":        {name: "compositions.apiextensions.crossplane.io", plural: "compositions", group: "apiextensions.crossplane.io", want: "reserved"},
		"Functions":           {name: "functions.pkg.crossplane.io", plural: "functions", group: "pkg.crossplane.io", want: "reserved"},
		"WatchStatuses":       {name: "x.crosswatch.io", plural: "x", group: "crosswatch.io", want: "reserved"},
		"QueryAPI":            {name: "historyqueries.query.crosswatch.io", plural: "historyqueries", group: "query.crosswatch.io", want: "reserved"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			xrd := roomXRD(v1.ScopeNamespaced)
			xrd.Name = tc.name
			xrd.Spec.Names.Plural, xrd.Spec.Group = tc.plural, tc.group
			err := ValidateNames(xrd)
			if (err == nil) != (tc.want == "") || err != nil && !strings.Contains(err.Error(), tc.want) {
				t.Errorf("want an error with %q, got %v", tc.want, err)
			}
		})
	}
}
