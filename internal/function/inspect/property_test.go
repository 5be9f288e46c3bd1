// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"bytes"
	"encoding/base64"
	"errors"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/structpb"
	"pgregory.net/rapid"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/function"
)

const (
	lastApplied = "kubectl.kubernetes.io/last-applied-configuration"

	secretMark = "SECRET-"
	publicMark = "PUBLIC-"
)

// A generator builds messages with marked values in every secret field. It counts the marked public
// values, which must all appear in the output.
type generator struct {
	*rapid.T

	public int
}

func (g *generator) flip(label string) bool { return rapid.Bool().Draw(g.T, label) }

func (g *generator) publicValue() any {
	g.public++
	return publicMark + rapid.StringMatching(`[a-z"\\<\n]{0,4}`).Draw(g.T, "seen")
}

// secretValue returns a plain, base64-encoded or nested secret value.
func (g *generator) secretValue() any {
	text := secretMark + rapid.StringMatching(`[a-z]{0,4}`).Draw(g.T, "hidden")
	switch rapid.IntRange(0, 3).Draw(g.T, "shape of a secret") {
	case 0:
		return base64.StdEncoding.EncodeToString([]byte(text))
	case 1:
		return map[string]any{"deeper": []any{text}}
	default:
		return text
	}
}

func (g *generator) secret() map[string]any {
	o := map[string]any{
		"apiVersion": "v1", "kind": "Secret",
		"metadata": map[string]any{"name": g.publicValue(), "annotations": map[string]any{lastApplied: g.secretValue(), "copy": g.secretValue()}},
	}
	for _, field := range []string{"data", "stringData"} {
		if g.flip("has " + field) {
			o[field] = map[string]any{"a": g.secretValue(), "b": g.secretValue()}
		}
	}
	return o
}

func (g *generator) secretList() map[string]any {
	item := g.secret()
	delete(item, "kind")
	delete(item, "apiVersion")
	return map[string]any{"apiVersion": "v1", "kind": "SecretList", "items": []any{item}}
}

func (g *generator) any(depth int) any {
	shape := rapid.IntRange(0, 6).Draw(g.T, "shape")
	if depth == 0 {
		shape = min(shape, 2)
	}
	switch shape {
	case 0:
		return g.secret()
	case 1:
		return g.secretList()
	case 2:
		return g.publicValue()
	case 3, 4:
		return []any{g.any(depth - 1), g.any(depth - 1)}
	default:
		return map[string]any{"apiVersion": "v1", "kind": "List", "data": map[string]any{"x": g.publicValue()}, "y": g.any(depth - 1)}
	}
}

func (g *generator) object() *structpb.Struct {
	value := g.any(3)
	fields, ok := value.(map[string]any)
	if !ok {
		fields = map[string]any{"spec": value}
	}
	s, err := structpb.NewStruct(fields)
	if err != nil {
		g.Fatal(err)
	}
	return s
}

func (g *generator) secrets() map[string][]byte {
	return map[string][]byte{"key": []byte(secretMark + "x"), "other": []byte(secretMark)}
}

func (g *generator) resource() *fnv1.Resource {
	return &fnv1.Resource{Resource: g.object(), ConnectionDetails: g.secrets()}
}

func (g *generator) resources() map[string]*fnv1.Resources {
	return map[string]*fnv1.Resources{"some": {Items: []*fnv1.Resource{g.resource(), g.resource()}}, "none": {}}
}

func (g *generator) state() *fnv1.State {
	return &fnv1.State{Composite: g.resource(), Resources: map[string]*fnv1.Resource{"a": g.resource()}}
}

func (g *generator) request() *fnv1.RunFunctionRequest {
	return &fnv1.RunFunctionRequest{
		Observed: g.state(), Desired: g.state(), Input: g.object(), Context: g.object(),
		RequiredResources: g.resources(),
		ExtraResources:    g.resources(), //nolint:staticcheck // Older functions read nothing else.
		Credentials: map[string]*fnv1.Credentials{
			"c": {Source: &fnv1.Credentials_CredentialData{CredentialData: &fnv1.CredentialData{Data: g.secrets()}}},
		},
		RequiredSchemas: map[string]*fnv1.Schema{"s": {OpenapiV3: g.object()}},
	}
}

func (g *generator) response() *fnv1.RunFunctionResponse {
	return &fnv1.RunFunctionResponse{Desired: g.state(), Context: g.object(), Output: g.object()}
}

// Redaction removes every secret and nothing else.
func TestSecretsAreNeverWrittenProperty(t *testing.T) {
	encodedMark := base64.StdEncoding.EncodeToString([]byte(secretMark))[:8]
	rapid.Check(t, func(rt *rapid.T) {
		g := &generator{T: rt}
		req, resp := g.request(), g.response()

		var out bytes.Buffer
		r := newCall(function.Inspection{Request: encode(t, req), Response: encodeResponse(t, resp), Err: errors.New("no")})
		if err := (dequeued{call: &r}).write(&out); err != nil {
			rt.Fatal(err)
		}
		for _, mark := range []string{secretMark, encodedMark} {
			if at := strings.Index(out.String(), mark); at >= 0 {
				rt.Fatalf("a secret is written: ...%s", out.String()[max(0, at-200):at+20])
			}
		}
		if n := strings.Count(out.String(), publicMark); n != g.public {
			rt.Fatalf("%d of %d public values are written: %s", n, g.public, out.String())
		}
	})
}
