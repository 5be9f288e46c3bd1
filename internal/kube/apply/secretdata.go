// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"

	"github.com/crosswatch-io/crosswatch/internal/redact"
)

var secretKind = corev1.SchemeGroupVersion.WithKind("Secret")

func isSecret(object *unstructured.Unstructured) bool {
	return object.GroupVersionKind() == secretKind
}

// FoldStringData returns a Secret as the API server stores it, with stringData merged into data,
// and any other object unchanged.
//
// The error has reason Invalid and contains paths only, whereas the API server would quote values.
func FoldStringData(object *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	if !isSecret(object) {
		return object, nil
	}
	data, dataErrs := secretEntries(object, "data")
	plain, plainErrs := secretEntries(object, "stringData")
	invalid := slices.Concat(dataErrs, plainErrs)
	for key, value := range plain {
		data[key] = base64.StdEncoding.EncodeToString([]byte(value))
	}
	folded := make(map[string]any, len(data))
	for key, value := range data {
		if _, err := base64.StdEncoding.DecodeString(value); err != nil {
			invalid = append(invalid, field.Invalid(field.NewPath("data").Key(key), field.OmitValueType{},
				"must be base64-encoded; use stringData for plain text"))
		}
		folded[key] = value
	}
	if len(invalid) > 0 {
		return nil, apierrors.NewInvalid(secretKind.GroupKind(), object.GetName(), invalid)
	}

	out := &unstructured.Unstructured{Object: maps.Clone(object.Object)}
	delete(out.Object, "stringData")
	delete(out.Object, "data")
	if len(folded) > 0 {
		out.Object["data"] = folded
	}
	return out, nil
}

// keepSecretKeys adds to a request the stored keys that the apply must not remove. A key that was
// applied through stringData has no owner, so it normally stays without this.
func keepSecretKeys(in Request) Request {
	if !isSecret(in.Object) || in.Live == nil {
		return in
	}
	stored, _ := secretEntries(in.Live, "data")
	set, _, _ := appliedBy(in.Live, in.FieldManager, "")
	owned := set.at("f:data")
	for key, value := range stored {
		if _, isOwned := owned["f:"+key]; isOwned && in.KeepSecretKeys {
			in.Object = withDefaultEntry(in.Object, "data", key, value)
		}
	}
	// When a manager stops applying data, the API server removes the unowned keys with the map.
	if _, applied := set["f:data"]; applied && in.Object.Object["data"] == nil {
		in = keepUnownedKeys(in, stored, owned)
	}
	// A stale Live could lack a key, or bring back one that a user removed.
	in.OptimisticLock = in.OptimisticLock || in.KeepSecretKeys
	return in
}

// keepUnownedKeys applies the unowned keys through stringData. That cannot hold a binary value, so
// for such a key the manager goes on applying the map, without entries.
func keepUnownedKeys(in Request, stored map[string]string, owned fields) Request {
	for key, value := range stored {
		if _, isOwned := owned["f:"+key]; isOwned {
			continue
		}
		if plain := decodeSecretValue(value); utf8.ValidString(plain) {
			in.Object = withDefaultEntry(in.Object, "stringData", key, plain)
		} else {
			in.Object = withTopLevelField(in.Object, "data", map[string]any{})
		}
		in.OptimisticLock = true
	}
	return in
}

// withDefaultEntry returns the Secret, or a shallow copy with the entry if it lacks the key.
func withDefaultEntry(secret *unstructured.Unstructured, name, key, value string) *unstructured.Unstructured {
	existing, _ := secret.Object[name].(map[string]any)
	if _, ok := existing[key]; ok {
		return secret
	}
	entries := map[string]any{key: value}
	maps.Copy(entries, existing)
	return withTopLevelField(secret, name, entries)
}

// withStringData returns a stored Secret with the current values of the keys that a manager owns in
// stringData. The API server never stores that field, so drift would otherwise be invisible.
func withStringData(stored *unstructured.Unstructured, own fields) *unstructured.Unstructured {
	if _, applied := own["f:stringData"]; !applied || !isSecret(stored) {
		return stored
	}
	data, _ := secretEntries(stored, "data")
	plain := map[string]any{}
	for key, value := range data {
		if _, owned := own.at("f:stringData")["f:"+key]; owned {
			plain[key] = decodeSecretValue(value)
		}
	}
	return withTopLevelField(stored, "stringData", plain)
}

func withTopLevelField(object *unstructured.Unstructured, name string, value any) *unstructured.Unstructured {
	out := &unstructured.Unstructured{Object: maps.Clone(object.Object)}
	out.Object[name] = value
	return out
}

// decodeSecretValue decodes a value that the API server or FoldStringData has validated.
func decodeSecretValue(encoded string) string {
	plain, _ := base64.StdEncoding.DecodeString(encoded)
	return string(plain)
}

// secretEntries returns a copy of a Secret's data or stringData. A null value is an empty string,
// as it is for the API server.
func secretEntries(secret *unstructured.Unstructured, name string) (map[string]string, field.ErrorList) {
	entries := map[string]string{}
	raw, ok := secret.Object[name].(map[string]any)
	if !ok && secret.Object[name] != nil {
		return entries, field.ErrorList{field.Invalid(field.NewPath(name), field.OmitValueType{}, "must be a map of strings")}
	}
	var invalid field.ErrorList
	for key, value := range raw {
		if entries[key], ok = value.(string); !ok && value != nil {
			invalid = append(invalid, field.Invalid(field.NewPath(name).Key(key), field.OmitValueType{},
				"must be a string; quote the value"))
		}
	}
	return entries, invalid
}

// admissionDenial matches the part of a denial that names the webhook or policy. The text after it
// is written by that webhook or policy.
var admissionDenial = regexp.MustCompile(
	`admission webhook "[^"]*" denied the request|\w*[Pp]olicy '[^']*'( with binding '[^']*')? denied request`)

// RedactSecretError removes Secret values from the API server's response to an apply, which ends
// up in conditions, events and logs. The status code and reason are preserved.
func RedactSecretError(err error, object *unstructured.Unstructured) error {
	var response apierrors.APIStatus
	if !isSecret(object) || !errors.As(err, &response) {
		return err
	}
	status := response.Status()
	// An admission denial is always redacted: it can quote any part of the old or new value, in any
	// encoding.
	summary := admissionDenial.FindString(status.Message)
	if summary == "" {
		if apierrors.IsForbidden(err) || apierrors.IsNotFound(err) || !quotesData(status.Message, object) {
			return err
		}
		summary = fmt.Sprintf("the API server responded with status %d%s", status.Code, rejectedPaths(status))
	}
	return &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: status.Status, Code: status.Code, Reason: status.Reason,
		Message: summary + "; the details may contain Secret data and are omitted, " +
			"apply the Secret with kubectl --dry-run=server to read them",
	}}
}

// quotesData reports whether the message contains one of the Secret's values.
func quotesData(message string, secret *unstructured.Unstructured) bool {
	_, err := FoldStringData(secret)
	return err != nil || redact.Quotes(message, redact.Values(secret.Object))
}

func rejectedPaths(status metav1.Status) string {
	var paths []string
	for _, cause := range ptr.Deref(status.Details, metav1.StatusDetails{}).Causes {
		if cause.Field != "" {
			paths = append(paths, cause.Field)
		}
	}
	if len(paths) == 0 {
		return ""
	}
	slices.Sort(paths)
	return " for " + strings.Join(slices.Compact(paths), ", ")
}
