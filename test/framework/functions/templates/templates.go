// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package templates is a test function that renders desired resources as YAML from a Go template,
// with the request as data.
package templates

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"text/template"

	"google.golang.org/protobuf/encoding/protojson"
	"k8s.io/apimachinery/pkg/util/rand"
	"sigs.k8s.io/yaml"

	fnv1 "github.com/crosswatch-io/crosswatch/api/fn/v1"
	"github.com/crosswatch-io/crosswatch/test/framework/functions/respond"
)

// annotationName holds a resource's name in the desired state. It is removed from the object.
const annotationName = "gotemplating.fn.crossplane.io/composition-resource-name"

// annotationReady marks a resource as ready if it is "True". It is removed from the object.
const annotationReady = "gotemplating.fn.crossplane.io/ready"

var helpers = template.FuncMap{
	"randAlphaNum": rand.String,
	"add1":         func(n int) int { return n + 1 },
	"int":          func(n float64) int { return int(n) },
	"quote":        strconv.Quote,
	"b64enc":       func(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) },
}

// Input is the function's input in a pipeline step.
type Input struct {
	Inline struct {
		Template string `json:"template"`
	} `json:"inline"`
}

// Handle is a functions.Handler.
func Handle(req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	in := &Input{}
	if err := respond.Input(req, in); err != nil {
		return nil, err
	}
	rsp := respond.To(req)
	objects, err := render(in.Inline.Template, req)
	if err != nil {
		respond.Fatal(rsp, "%v", err)
		return rsp, nil
	}
	for _, object := range objects {
		metadata, _ := object["metadata"].(map[string]any)
		annotations, _ := metadata["annotations"].(map[string]any)
		name, _ := annotations[annotationName].(string)
		if status, ok := object["status"].(map[string]any); ok && name == "" && object["kind"] == respond.Observed(req)["kind"] {
			respond.Status(rsp, status)
			continue
		}
		if name == "" {
			respond.Fatal(rsp, "a %v has no annotation %s", object["kind"], annotationName)
			return rsp, nil
		}
		ready := fnv1.Ready_READY_UNSPECIFIED
		if annotations[annotationReady] == "True" {
			ready = fnv1.Ready_READY_TRUE
		}
		delete(annotations, annotationName)
		delete(annotations, annotationReady)
		respond.Desire(rsp, name, object, ready)
	}
	return rsp, nil
}

func render(text string, req *fnv1.RunFunctionRequest) ([]map[string]any, error) {
	parsed, err := template.New("input").Funcs(helpers).Option("missingkey=error").Parse(text)
	if err != nil {
		return nil, fmt.Errorf("cannot read the template: %w", err)
	}
	raw, err := protojson.Marshal(req)
	if err != nil {
		return nil, err
	}
	var request map[string]any
	if err := json.Unmarshal(raw, &request); err != nil {
		return nil, err
	}
	var out strings.Builder
	if err := parsed.Execute(&out, request); err != nil {
		return nil, fmt.Errorf("cannot execute the template: %w", err)
	}
	var objects []map[string]any
	for _, document := range strings.Split(out.String(), "\n---\n") {
		object := map[string]any{}
		if err := yaml.Unmarshal([]byte(document), &object); err != nil {
			return nil, fmt.Errorf("the template produced invalid YAML: %w", err)
		}
		if len(object) > 0 {
			objects = append(objects, object)
		}
	}
	return objects, nil
}
