// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package redact

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/url"
	"reflect"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"
)

func knowing(values ...string) *Redactor {
	r := &Redactor{}
	for _, value := range values {
		r.Add(Value{Data: []byte(value)})
	}
	return r
}

func unquoted(quoted string) string { return quoted[1 : len(quoted)-1] }

// encodings returns the forms of a value that must be replaced completely.
func encodings(value string) map[string]string {
	all := map[string]string{
		"plain":        value,
		"query":        url.QueryEscape(value),
		"path":         url.PathEscape(value),
		"lowercase":    regexp.MustCompile(`%..`).ReplaceAllStringFunc(url.QueryEscape(value), strings.ToLower),
		"escaped URL":  url.QueryEscape(url.PathEscape(value)),
		"Go":           unquoted(strconv.Quote(value)),
		"ASCII":        unquoted(strconv.QuoteToASCII(value)),
		"quoted twice": unquoted(strconv.Quote(unquoted(strconv.Quote(value)))),
		"hex":          hex.EncodeToString([]byte(value)),
		"HEX":          strings.ToUpper(hex.EncodeToString([]byte(value))),
	}
	if utf8.ValidString(value) {
		encoded, _ := json.Marshal(value)
		all["JSON"] = unquoted(string(encoded))
	}
	for i, encoding := range []*base64.Encoding{base64.StdEncoding, base64.RawStdEncoding, base64.URLEncoding, base64.RawURLEncoding} {
		for _, around := range []string{"", "u", "u:", "user:"} {
			name, encoded := fmt.Sprintf("base64 %d within %q", i, around), encoding.EncodeToString([]byte(around+value+around))
			all[name], all["escaped "+name] = encoded, url.QueryEscape(encoded)
		}
	}
	return all
}

var values = []string{
	"hunter", "hunter2", "a&b\"c\nd", "p@ss w+rd/100%41?>>~~", "pässwörd-🔑-\\n", "\x00\xff\xfe\x80binary", strings.Repeat("long-token.", 200),
}

func TestEncodedValuesAreRedacted(t *testing.T) {
	for _, value := range values {
		r := knowing(value + "\n")
		for name, encoded := range encodings(value) {
			if got, want := r.Text("cannot use <"+encoded+">: denied"), "cannot use <[redacted]>: denied"; got != want {
				t.Errorf("%.20q, %s: got %.100q, want %q", value, name, got, want)
			}
		}
	}
	for text, value := range map[string]string{
		`key-\uD83D\udd11-\/`: "key-🔑-/",
		"YUhWdWRHVnlNZz09":    "hunter2", // encoded twice
	} {
		if got := knowing(value).Text(text); got != Marker {
			t.Errorf("%s: got %q", text, got)
		}
	}
}

func TestPartsOfValuesAreRedacted(t *testing.T) {
	const value = "Zq81mXv0-Lk2Pw9/sT4 rBn7+Yc3&Hd6Jf5Ga0Ue1"
	r := knowing(value)
	for end := minPrefix; end <= len(value); end++ {
		if got := r.Text("bad " + value[:end] + "..."); got != "bad [redacted]..." {
			t.Errorf("a prefix of %d bytes: got %q", end, got)
		}
		if got := r.Text(base64.StdEncoding.EncodeToString([]byte(value[:end]))); got != Marker {
			t.Errorf("an encoded prefix of %d bytes: got %q", end, got)
		}
		for start := 0; start <= end-minFragment; start++ {
			for name, encoded := range encodings(value[start:end]) {
				if got := r.Text("<" + encoded + ">"); got != "<[redacted]>" {
					t.Fatalf("bytes %d to %d, %s: got %q", start, end, name, got)
				}
			}
		}
	}
	if got := r.Text(fmt.Sprintf("bad %.10q", value)); got != `bad "[redacted]"` {
		t.Errorf("a prefix without an ellipsis: got %s", got)
	}
}

func TestOnlyPublicPartsOfATextAreSpared(t *testing.T) {
	t.Parallel()
	r := knowing("production-orders-a", "p4ssw0rd-Zq81")
	for text, want := range map[string]string{
		"production-orders-b":               "production-orders-b",
		"p4ssw0rd-Zq81":                     Marker,
		"production-orders-b.p4ssw0rd-Zq81": "production-orders-b." + Marker,
	} {
		if got := r.TextExcept(text, "production-orders-a", "p"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestSafeErrorIsSparedWithinOtherErrors(t *testing.T) {
	t.Parallel()
	r := knowing("orders-7f3a")
	err := errors.Join(errors.New("first orders-7f3a"), fmt.Errorf("db: %w", SafeError("name orders-7f3a")), errors.New("last orders-7f3a"))
	want := "first " + Marker + "\ndb: name orders-7f3a\nlast " + Marker
	if got := r.Error(r.Error(err)).Error(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOrdinaryMessagesAreUnchanged(t *testing.T) {
	r := knowing("", "true", "5432", "admin", "postgres", "default", "postgresql://app:Zq81mXv0@db", "shop-orders.c9x.example.org",
		"https://vault.example.org", "{\n"+strings.Repeat(" ", 40)+"}")
	for _, message := range []string{
		`the admin of postgres on port 5432 in namespace "default" is ready: true`,
		`Instance "shop-orders" is not ready, and neither is shop-orders-replica`,
		"see https://docs.example.org, 100% \\ sure\n" + strings.Repeat(" ", 20) + "indented",
	} {
		if got := r.Text(message); got != message {
			t.Errorf("got %q, want %q", got, message)
		}
	}
}

func TestValuesWithManyEqualPartsAreRedacted(t *testing.T) {
	var value bytes.Buffer
	for i := range 1024 {
		fmt.Fprintf(&value, "entry=%05d", i) // as long as the stride
	}
	if got := knowing(value.String()).Text(value.String()); got != Marker {
		t.Errorf("got %.100q", got)
	}
}

func TestSourcesAreReadOnceAndOnlyForAMessage(t *testing.T) {
	r, calls := &Redactor{}, 0
	r.AddSource(Source{Values: func() []Value {
		calls++
		return []Value{{Data: []byte("hunter2")}}
	}})
	if r.Error(nil) != nil || r.Text("") != "" || calls != 0 {
		t.Errorf("the source was read %d times without a message", calls)
	}
	cause := errors.New("hunter2 is wrong")
	for range 2 {
		if err := r.Error(cause); err.Error() != "[redacted] is wrong" || !errors.Is(err, cause) || calls != 1 {
			t.Errorf("got %v after %d reads of the source", err, calls)
		}
	}
}

func TestCutAndNestedValuesAreRedacted(t *testing.T) {
	encode := func(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }
	for _, tc := range []struct{ value, text, want string }{
		{"S3cr3tPassw0rd-2024", `bad password "S3cr3tPassw0rd"`, `bad password "[redacted]"`},
		{"S3cr3tPw-2024", `bad password "S3cr3tPw"`, `bad password "[redacted]"`},
		{"correct-horse-battery-staple", `"correct-horse" (truncated)`, `"[redacted]" (truncated)`},
		{"wJalrXUtnFEMI/K7MDENG/bPxRfiCY", "wJalrXUtnFEMI%2", "[redacted]%2"},
		{"Xk9mQ2vL7pRt4Zw8", "Xk9mQ2vL7pRt4Zwtruncated", "[redacted]truncated"},
		{"hunter22", "hunter2…", "[redacted]…"},
		{"hunter22", "hunter...", "[redacted]..."},
		{"Xk9mQ2vL", "Xk9mQ2v...", "[redacted]..."},
		{"Xk9mQ2vL7pRt4Zw8", "...Q2vL7pRt4Zw8", "...[redacted]"},
		{"Xk9mQ2vL7pRt4Zw8", "…" + encode("Xk9mQ2vL7pRt4Zw8")[7:], "…[redacted]"},
		{"Xk9mQ2vL7pRt4Zw8", encode("Xk9mQ2vL7pRt4Zw8")[:9], Marker},
		{"p@ss/w0rd!", encode("postgres://app:p%40ss%2Fw0rd%21@db/x"), Marker},
		{"p&ss<word>1", encode(`{"p":"p\u0026ss\u003cword\u003e1"}`), Marker},
		{"hunter2", url.QueryEscape(encode(`{"data":{"pwd":"aHVudGVyMg=="}}`)), Marker},
	} {
		if got := knowing(tc.value).Text(tc.text); got != tc.want {
			t.Errorf("%s in %s: got %s, want %s", tc.value, tc.text, got, tc.want)
		}
	}
}

func TestPartialMatchesDoNotHideWords(t *testing.T) {
	var config strings.Builder
	for i := range 4096 {
		fmt.Fprintf(&config, "server%05d", i)
	}
	const message = `secret has no key "password" or "Hostname" for the server of the username...`
	if got := knowing("password123", "username1", "Hostname7", config.String()).Text(message); got != message {
		t.Errorf("got %s", got)
	}
}

func TestCommonWordIsRedactedIfItIsACredential(t *testing.T) {
	for key, want := range map[string]string{"username": "postgres", "POSTGRES_PASSWORD": Marker, "token": Marker, "apiKey": Marker, "secret": Marker} {
		r := &Redactor{}
		r.Add(Values(map[string]any{"kind": "Secret", "stringData": map[string]any{key: "postgres"}})...)
		if got := r.Text("postgres"); got != want {
			t.Errorf("%s: got %s, want %s", key, got, want)
		}
	}
}

func TestRedactedKeysKeepTheirEntries(t *testing.T) {
	got := knowing("password123", "username1", "hunter2").JSON(map[string]any{
		"password": "rotated", "username": "kept", "hunter2": 1, "password123": 2, "username1": []any{"hunter2"}, "[redacted] (2)": 4,
	})
	want := map[string]any{
		"password": "rotated", "username": "kept", Marker: 1, "[redacted] (3)": 2, "[redacted] (4)": []any{Marker}, "[redacted] (2)": 4,
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestRedactedMessageIsStable(t *testing.T) {
	const want = "bad [redacted] and [redacted]..."
	r := knowing("hunter22", "redacted", "[redacted]x")
	for _, text := range []string{"bad hunter22 and hunter2...", want} {
		if got := r.Text(text); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func randomValue(size int) string {
	value := make([]byte, size/2)
	_, _ = rand.NewChaCha8([32]byte{}).Read(value)
	return hex.EncodeToString(value)
}

func TestLargeValueIsNotIndexed(t *testing.T) {
	const size = 1 << 20
	value := randomValue(size)
	r := knowing(value)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	got := r.Text("cannot parse <" + value[size/2:size/2+minFragment] + ">")
	runtime.ReadMemStats(&after)
	if allocated := after.TotalAlloc - before.TotalAlloc; got != "cannot parse <[redacted]>" || allocated > size+size/8 {
		t.Errorf("got %s after allocating %d bytes, want one copy of the value", got, allocated)
	}
}

func TestValuesAreFoundAcrossPasses(t *testing.T) {
	value := randomValue(2 * maxIndexed)
	r := knowing("hunter22", value)
	for before := range minFragment {
		padding := strings.Repeat(".", maxIndexed-before)
		if got := r.Text(padding + "hunter2… " + value[100:100+minFragment]); got != padding+"[redacted]… [redacted]" {
			t.Errorf("%d bytes before the end of a pass: got %s", before, strings.TrimLeft(got, "."))
		}
	}
	if got := r.Text("<" + value + ">"); got != "<[redacted]>" {
		t.Errorf("got %.100s", got)
	}
}

func FuzzText(f *testing.F) {
	for _, value := range values {
		f.Add(value, `another \u12 %z value`)
	}
	f.Fuzz(func(t *testing.T, value, other string) {
		if a, b := knowing(value, other).Text(other+value), knowing(other, value).Text(other+value); a != b {
			t.Errorf("got %q or %q, depending on the order of the values", a, b)
		}
		// Runs of whitespace are left alone.
		value = strings.Join(strings.Fields(value), " ")
		if len(value) < minValue || common.Has(strings.ToLower(value)) {
			return
		}
		r := knowing(value, other)
		for name, encoded := range encodings(value) {
			if got := r.Text(encoded); got != Marker {
				t.Errorf("%s: got %q for %q", name, got, encoded)
			}
		}
	})
}
