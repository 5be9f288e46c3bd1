// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package xpkg

import (
	"crypto/rand"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/v1/empty"
	corev1 "k8s.io/api/core/v1"

	"github.com/crosswatch-io/crosswatch/test/framework/registry"
)

// hostedRegistry behaves like the public registries: it issues scoped bearer tokens, paginates tags
// and redirects blobs to object storage. With an empty password, it issues tokens to anonymous users.
func hostedRegistry(password string, storage *registry.Registry) registry.Fault {
	return func(w http.ResponseWriter, req *http.Request, next http.Handler) {
		_, got, _ := req.BasicAuth()
		switch path, query := req.URL.Path, req.URL.Query(); {
		case path == "/token" && got == password && query.Get("scope") == "repository:acme/p:pull":
			_, _ = io.WriteString(w, `{"token":"scoped"}`)
		case req.Header.Get("Authorization") != "Bearer scoped":
			w.Header().Set("WWW-Authenticate", `Bearer realm="https://`+req.Host+`/token",service="registry"`)
			w.WriteHeader(http.StatusUnauthorized)
		case strings.Contains(path, "/blobs/"):
			http.Redirect(w, req, "https://"+storage.Host+"/object?key="+path, http.StatusTemporaryRedirect)
		case strings.HasSuffix(path, "/tags/list") && !query.Has("last"):
			w.Header().Set("Link", "<"+path+`?last=v0>; rel="next"`)
			_, _ = io.WriteString(w, `{"tags":["v0"]}`)
		default:
			next.ServeHTTP(w, req)
		}
	}
}

func TestBearerTokensAndRedirects(t *testing.T) {
	// The layer exceeds the limit for responses other than blobs, although its final URL is no blob's.
	padding := make([]byte, maxMetadataBytes+1)
	_, _ = rand.Read(padding)
	image := registry.WithFiles(empty.Image, map[string][]byte{"package.yaml": registry.YAML(providerMeta, crd), "binary": padding})
	r, storage := registry.New(t), registry.New(t)
	request := Request{Image: r.MustPush(t, "acme/p:v1", image)}
	storage.MustPush(t, "acme/p:v1", image)
	storage.SetFault(func(w http.ResponseWriter, req *http.Request, next http.Handler) {
		req.URL.Path = req.URL.Query().Get("key")
		next.ServeHTTP(w, req)
	})

	r.SetFault(hostedRegistry("", storage))
	mustPull(t, newTestClient(t), request)
	tags, err := newTestClient(t).Tags(t.Context(), r.Ref("acme/p"))
	must(t, err)
	wantEqual(t, tags, []string{"v0", "v1"})

	r.SetFault(hostedRegistry("password", storage))
	if _, err := newTestClient(t).Pull(t.Context(), request); !errors.Is(err, ErrUnavailable) || !strings.Contains(err.Error(), "packagePullSecrets") {
		t.Errorf("a pull without credentials returned %v", err)
	}
	secret := r.PullSecret("ns", "pull")
	secret.Data[corev1.DockerConfigJsonKey] = []byte(`{"auths":{"` + r.Host + `":{"username":"user","password":"password"}}}`)
	request.PullSecrets = []corev1.LocalObjectReference{{Name: secret.Name}}
	mustPull(t, newTestClient(t, secret), request)
	wantEqual(t, storage.Requests(), 2)
}
