// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package pipeline

import (
	"bytes"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/internal/redact"
)

// mayHaveSecrets reports whether an encoded message has a Value that names a kind with secret data.
// Requirements and contexts can have thousands of objects, of which few are Secrets.
func mayHaveSecrets(encoded []byte) bool {
	return slices.ContainsFunc([]string{"Secret", "SecretList"}, func(kind string) bool {
		return bytes.Contains(encoded, protowire.AppendString(protowire.AppendTag(nil, valueString, protowire.BytesType), kind))
	})
}

// withoutPublicContext removes the context from an encoded message, unless it may have Secrets.
func withoutPublicContext(message []byte, number protowire.Number) []byte {
	content, rest, _ := cutField(message, number)
	if mayHaveSecrets(content) {
		return message
	}
	return rest
}

// secretsOfRequest takes the chunks of a Request: the body, a header and the resources of each
// requirement, and the meta. This package encoded them, so they can be decoded.
func secretsOfRequest(chunks [][]byte) redact.Source {
	return redact.Source{Size: sizeOf(chunks), Values: func() []redact.Value {
		req := &fnv1.RunFunctionRequest{}
		_ = proto.Unmarshal(withoutPublicContext(chunks[0], requestContext), req)
		values := slices.Concat(
			secretsOfState(req.GetObserved()), secretsOfState(req.GetDesired()), secretsOfStruct(req.GetInput()), secretsOfStruct(req.GetContext()))
		for _, c := range req.GetCredentials() {
			values = appendEntries(values, c.GetCredentialData().GetData())
		}
		for i := 2; i < len(chunks); i += 2 {
			if resources := (&fnv1.Resources{}); mayHaveSecrets(chunks[i]) && proto.Unmarshal(chunks[i], resources) == nil {
				for _, item := range resources.GetItems() {
					values = append(values, secretsOfResource(item)...)
				}
			}
		}
		return values
	}}
}

// SecretsOfResponse returns the source of the secret values in an encoded response, which NewResponse
// has accepted.
func SecretsOfResponse(encoded []byte) redact.Source {
	return redact.Source{Size: len(encoded), Values: func() []redact.Value {
		resp := &fnv1.RunFunctionResponse{}
		_ = proto.Unmarshal(withoutPublicContext(encoded, responseContext), resp)
		return slices.Concat(secretsOfState(resp.GetDesired()), secretsOfStruct(resp.GetContext()))
	}}
}

// RedactedMessages maps the messages of a response's results and conditions to their redacted forms.
func RedactedMessages(response *fnv1.RunFunctionResponse, secrets *redact.Redactor) map[string]string {
	messages := make([]string, 0, len(response.GetResults())+len(response.GetConditions()))
	for _, result := range response.GetResults() {
		messages = append(messages, result.GetMessage())
	}
	for _, c := range response.GetConditions() {
		messages = append(messages, c.GetMessage())
	}
	return secrets.Texts(messages)
}

func secretsOfState(state *fnv1.State) []redact.Value {
	values := secretsOfResource(state.GetComposite())
	for _, resource := range state.GetResources() {
		values = append(values, secretsOfResource(resource)...)
	}
	return values
}

func secretsOfResource(r *fnv1.Resource) []redact.Value {
	return appendEntries(secretsOfStruct(r.GetResource()), r.GetConnectionDetails())
}

func appendEntries(values []redact.Value, entries map[string][]byte) []redact.Value {
	for key, data := range entries {
		values = append(values, redact.Value{Key: key, Data: data})
	}
	return values
}

func secretsOfStruct(s *structpb.Struct) []redact.Value { return redact.Values(s.AsMap()) }
