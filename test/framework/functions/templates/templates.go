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

// annotationReady marks a resource as ready if it is "True", and the XR as not ready if it is "False".
// It is removed from the object.
const annotationReady = "gotemplating.fn.crossplane.io/ready"

// metaAPIVersion is that of the documents that are not resources.
const metaAPIVersion = "meta.gotemplating.fn.crossplane.io/v1alpha1"

var helpers = template.FuncMap{
	"randAlphaNum": rand.String,
	"add1":         func(n int) int { return n + 1 },
	"sub":          func(a, b any) int { return toInt(a) - toInt(b) },
	"int":          toInt,
	"dig":          dig,
	"quote":        strconv.Quote,
	"b64enc":       func(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) },
	"getExtraResources": func(request map[string]any, name string) []any {
		items, _ := dig("requiredResources", name, "items", nil, request).([]any)
		return items
	},
}

// toInt converts a number of the request or of the template.
func toInt(number any) int {
	if n, ok := number.(float64); ok {
		return int(n)
	}
	n, _ := number.(int)
	return n
}

// dig takes the keys of a path, a default and a map.
func dig(args ...any) any {
	keys, fallback, value := args[:len(args)-2], args[len(args)-2], args[len(args)-1]
	for _, key := range keys {
		fields, _ := value.(map[string]any)
		if value = fields[fmt.Sprint(key)]; value == nil {
			return fallback
		}
	}
	return value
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
		if object["apiVersion"] == metaAPIVersion && object["kind"] == "ExtraResources" {
			if err := require(rsp, object["requirements"]); err != nil {
				return nil, err
			}
			continue
		}
		metadata, _ := object["metadata"].(map[string]any)
		annotations, _ := metadata["annotations"].(map[string]any)
		name, _ := annotations[annotationName].(string)
		if status, ok := object["status"].(map[string]any); ok && name == "" && object["kind"] == respond.Observed(req)["kind"] {
			respond.Status(rsp, status)
			if annotations[annotationReady] == "False" {
				respond.Ready(rsp, fnv1.Ready_READY_FALSE)
			}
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

// require adds the requirements of an ExtraResources document. It supports only labels.
func require(rsp *fnv1.RunFunctionResponse, requirements any) error {
	raw, err := json.Marshal(requirements)
	if err != nil {
		return err
	}
	var selectors map[string]struct {
		APIVersion  string            `json:"apiVersion"`
		Kind        string            `json:"kind"`
		MatchLabels map[string]string `json:"matchLabels"`
	}
	if err := yaml.UnmarshalStrict(raw, &selectors); err != nil {
		return fmt.Errorf("cannot read the requirements: %w", err)
	}
	for name, s := range selectors {
		respond.Require(rsp, name, respond.Selector{APIVersion: s.APIVersion, Kind: s.Kind, Labels: s.MatchLabels})
	}
	return nil
}

func render(text string, req *fnv1.RunFunctionRequest) ([]map[string]any, error) {
	parsed, err := template.New("input").Funcs(helpers).Option("missingkey=error").Parse(text)
	if err != nil {
		return nil, fmt.Errorf("this stand-in for function-go-templating cannot read the template (see docs/start/demo.md): %w", err)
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
