// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package simapi

import (
	"cmp"
	"errors"
	"fmt"
	"hash/fnv"
	"maps"
	"net/http"
	"reflect"
	"strings"

	jsonpatch "github.com/evanphx/json-patch/v5"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/objectmeta"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/apiserver/pkg/storage/names"
)

var errModified = errors.New("the object has been modified; please apply your changes to the latest version and try again")

func (s *Server) create(r *request) (response, error) {
	content, err := r.decode(r.body, nil)
	if err != nil {
		return response{}, err
	}
	if (&unstructured.Unstructured{Object: content}).GetResourceVersion() != "" {
		return response{}, errors.New("resourceVersion should not be set on objects to be created")
	}
	o, err := s.insert(r, content)
	return r.respond(http.StatusCreated, o, err)
}

func (s *Server) update(r *request) (response, error) {
	old, err := r.target()
	if err != nil {
		return response{}, err
	}
	content, err := r.decode(r.body, old)
	if err != nil {
		return response{}, err
	}
	u := &unstructured.Unstructured{Object: content}
	if uid := u.GetUID(); uid != "" {
		if err := r.checkPreconditions(old, &metav1.Preconditions{UID: &uid}); err != nil {
			return response{}, err
		}
	}
	if u.GetResourceVersion() == "" && r.resource.isCustom {
		return response{}, r.invalid(field.ErrorList{field.Required(field.NewPath("metadata", "resourceVersion"), "must be specified for an update")})
	}
	o, err := s.replace(r, old, content)
	return r.respond(http.StatusOK, o, err)
}

func (s *Server) patch(r *request) (response, error) {
	if r.contentType == string(types.ApplyYAMLPatchType) {
		return s.apply(r)
	}
	old, err := r.target()
	if err != nil {
		return response{}, err
	}
	patched, err := r.patched(r.version.view(old).encoded())
	if err != nil {
		return response{}, apierrors.NewGenericServerResponse(http.StatusUnprocessableEntity, "", schema.GroupResource{}, "", err.Error(), 0, false)
	}
	content, err := r.decode(patched, old)
	if err != nil {
		return response{}, err
	}
	o, err := s.replace(r, old, content)
	return r.respond(http.StatusOK, o, err)
}

func (r *request) patched(current []byte) ([]byte, error) {
	switch types.PatchType(r.contentType) {
	case types.MergePatchType:
		return jsonpatch.MergePatch(current, r.body)
	case types.JSONPatchType:
		patch, err := jsonpatch.DecodePatch(r.body)
		if err != nil {
			return nil, err
		}
		return patch.Apply(current)
	default:
		typed, err := scheme().New(r.version.GroupVersionKind)
		if err != nil {
			return nil, err
		}
		return strategicpatch.StrategicMergePatch(current, r.body, typed)
	}
}

func (s *Server) apply(r *request) (response, error) {
	applied := &unstructured.Unstructured{}
	body, err := yaml.ToJSON(r.body)
	if err := errors.Join(err, utiljson.Unmarshal(body, &applied.Object)); err != nil {
		return response{}, apierrors.NewBadRequest(err.Error())
	}
	old, notFound := r.target()
	switch {
	case old != nil:
	case r.Subresource != "":
		return response{}, notFound
	case applied.GetUID() != "":
		return response{}, apierrors.NewConflict(r.resource.GroupResource, r.Name, errors.New("uid mismatch: the object does not exist"))
	}
	merged, err := r.resource.fieldManager(r.version, r.Subresource).Apply(r.live(old), applied, r.manager(), r.query.Get("force") == "true")
	if err != nil {
		return response{}, err
	}
	content := merged.(*unstructured.Unstructured).Object
	if err := r.coerce(content); err != nil {
		return response{}, err
	}
	if old == nil {
		o, err := s.insert(r, content)
		return r.respond(http.StatusCreated, o, err)
	}
	o, err := s.replace(r, old, content)
	return r.respond(http.StatusOK, o, err)
}

func (r *request) manager() string {
	program, _, _ := strings.Cut(r.userAgent, "/")
	return cmp.Or(r.query.Get("fieldManager"), program)
}

// live returns a copy of the object in the request's version, or an empty object for nil.
func (r *request) live(o *object) *unstructured.Unstructured {
	if o == nil {
		return empty(r.version.GroupVersionKind)
	}
	return &unstructured.Unstructured{Object: runtime.DeepCopyJSON(r.version.view(o).content)}
}

// decode returns the content that replaces old, which may be nil, with the change in its managed fields.
func (r *request) decode(body []byte, old *object) (map[string]any, error) {
	u := &unstructured.Unstructured{}
	if err := utiljson.Unmarshal(body, &u.Object); err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	u.SetGroupVersionKind(r.version.GroupVersionKind)
	if err := r.coerce(u.Object); err != nil {
		return nil, err
	}
	return r.resource.fieldManager(r.version, r.Subresource).UpdateNoErrors(r.live(old), u, r.manager()).(*unstructured.Unstructured).Object, nil
}

// coerce prunes and defaults the content. It rejects a name or namespace that differs from the path.
func (r *request) coerce(content map[string]any) error {
	u := &unstructured.Unstructured{Object: content}
	if r.Name != "" && u.GetName() != r.Name || r.resource.namespaced && cmp.Or(u.GetNamespace(), r.Namespace) != r.Namespace {
		return apierrors.NewBadRequest(fmt.Sprintf("the object %s/%s does not match the path %s", u.GetNamespace(), u.GetName(), r.Path))
	}
	unknown, err := r.version.prune(content)
	if err != nil {
		return apierrors.NewBadRequest(err.Error())
	}
	if len(unknown) > 0 && r.query.Get("fieldValidation") == metav1.FieldValidationStrict {
		return apierrors.NewBadRequest(fmt.Sprintf("strict decoding error: unknown field %q", unknown[0]))
	}
	r.version.setDefaults(content)
	return nil
}

// splitMetadata decodes the metadata. It leaves the managed fields as they are, because they are large.
func splitMetadata(content map[string]any) (meta *metav1.ObjectMeta, managedFields any, err error) {
	metadata := maps.Clone(metadataOf(content))
	managedFields = metadata["managedFields"]
	delete(metadata, "managedFields")
	if meta, _, err = objectmeta.GetObjectMeta(map[string]any{"metadata": metadata}, false); err != nil {
		return nil, nil, apierrors.NewBadRequest(err.Error())
	}
	return meta, managedFields, nil
}

// assemble validates the content with the metadata, and returns it in the storage version.
func (r *request) assemble(content map[string]any, meta *metav1.ObjectMeta, managedFields any, old *object) (*object, error) {
	if err := objectmeta.SetObjectMeta(content, meta); err != nil {
		return nil, err
	}
	validName, at := func(string, bool) []string { return nil }, field.NewPath("metadata")
	if r.resource.isCustom || r.APIGroup == corev1.GroupName {
		validName = apivalidation.NameIsDNSSubdomain
	}
	errs := apivalidation.ValidateObjectMeta(meta, r.resource.namespaced, validName, at)
	var previous map[string]any
	if old != nil {
		errs, previous = append(errs, apivalidation.ValidateObjectMetaUpdate(meta, old.meta, at)...), r.version.view(old).content
	}
	if errs = append(errs, r.version.validate(content, previous)...); len(errs) > 0 {
		return nil, r.invalid(errs)
	}
	if managedFields != nil {
		metadataOf(content)["managedFields"] = managedFields
	}
	if r.version != r.resource.storage {
		content = r.resource.storage.convert(content, true)
	}
	return newObject(meta, content, content), nil
}

func (r *request) invalid(errs field.ErrorList) error {
	return apierrors.NewInvalid(r.version.GroupKind(), r.Name, errs)
}

func (s *Server) insert(r *request, content map[string]any) (*object, error) {
	meta, managedFields, err := splitMetadata(content)
	if err != nil {
		return nil, err
	}
	if meta.Name == "" && meta.GenerateName != "" {
		meta.Name = s.generateName(meta.GenerateName)
	}
	if r.Resource == "events" {
		// A recorder names an event after the time, and simulated time can be the same for several.
		meta.Name = s.generateName(meta.Name + ".")
	}
	r.Name = meta.Name
	if err := s.admitCreation(r); err != nil {
		return nil, err
	}
	meta.Namespace, meta.ResourceVersion, meta.DeletionTimestamp, meta.DeletionGracePeriodSeconds = r.Namespace, "", nil, nil
	meta.CreationTimestamp, meta.Generation = metav1.Now().Rfc3339Copy(), 0
	meta.UID = types.UID(fmt.Sprintf("%08x-0000-4000-8000-%012x", s.random.Uint32(), s.random.Uint64N(1<<48)))
	if r.resource.isCustom || r.version.hasStatus {
		meta.Generation = 1
	}
	if r.version.hasStatus {
		delete(content, "status")
		r.version.setDefaults(content) // A default of the status applies when the object is read back.
	}
	if r.resource.GroupResource == namespaces {
		metav1.SetMetaDataLabel(meta, corev1.LabelMetadataName, meta.Name)
	}
	o, err := r.assemble(content, meta, managedFields, nil)
	if err != nil {
		return nil, err
	}
	if existing, _ := r.target(); existing != nil {
		return nil, apierrors.NewAlreadyExists(r.resource.GroupResource, r.Name)
	}
	if r.dryRun {
		return o, nil
	}
	return s.commit(r.resource, nil, o), nil
}

// generateName does not depend on the seed, so that the CRDs that tests name after their namespace
// have the same spec in each run, and are compiled only once.
func (s *Server) generateName(prefix string) string {
	s.generated[prefix]++
	hash := fnv.New64a()
	_, _ = fmt.Fprint(hash, s.generated[prefix], prefix)
	return fmt.Sprintf("%.*s%05x", names.MaxGeneratedNameLength, prefix, hash.Sum64()%(1<<20))
}

func (s *Server) admitCreation(r *request) error {
	if r.resource.terminating {
		return apierrors.NewForbidden(r.resource.GroupResource, r.Name, errors.New("create not allowed while custom resource definition is terminating"))
	}
	if !r.resource.namespaced {
		return nil
	}
	namespace := s.resources[namespaces].objects[types.NamespacedName{Name: r.Namespace}]
	if namespace == nil {
		return apierrors.NewNotFound(namespaces, r.Namespace)
	}
	if namespace.meta.DeletionTimestamp == nil {
		return nil
	}
	err := apierrors.NewForbidden(r.resource.GroupResource, r.Name, fmt.Errorf("namespace %s is being terminated", r.Namespace))
	err.ErrStatus.Details.Causes = []metav1.StatusCause{{Type: corev1.NamespaceTerminatingCause}}
	return err
}

// replace stores the content instead of old. It removes a terminating object with its last finalizer.
func (s *Server) replace(r *request, old *object, content map[string]any) (*object, error) {
	meta, managedFields, err := splitMetadata(content)
	if err != nil {
		return nil, err
	}
	if meta.ResourceVersion != "" && meta.ResourceVersion != old.meta.ResourceVersion {
		return nil, apierrors.NewConflict(r.resource.GroupResource, r.Name, errModified)
	}
	content, meta = r.restrict(old, content, meta)
	o, err := r.assemble(content, meta, managedFields, old)
	switch {
	case err != nil, r.dryRun:
		return o, err
	case meta.DeletionTimestamp != nil && len(meta.Finalizers) == 0:
		s.commit(r.resource, old, nil)
		return o, nil
	case reflect.DeepEqual(withoutTimes(o.content), withoutTimes(old.stored)):
		return old, nil
	}
	return s.commit(r.resource, old, o), nil
}

// restrict restores what the request cannot change, and increments the generation.
func (r *request) restrict(old *object, content map[string]any, meta *metav1.ObjectMeta) (map[string]any, *metav1.ObjectMeta) {
	previous := r.version.view(old).content
	if r.Subresource == "status" {
		return withStatusOf(content, previous), old.meta
	}
	if r.version.hasStatus {
		content = withStatusOf(previous, content)
	}
	meta.Namespace, meta.UID = cmp.Or(meta.Namespace, r.Namespace), cmp.Or(meta.UID, old.meta.UID)
	if !r.resource.namespaced {
		meta.Namespace = ""
	}
	meta.ResourceVersion, meta.Generation, meta.CreationTimestamp = old.meta.ResourceVersion, old.meta.Generation, old.meta.CreationTimestamp
	if old.meta.DeletionTimestamp != nil {
		meta.DeletionTimestamp, meta.DeletionGracePeriodSeconds = old.meta.DeletionTimestamp, old.meta.DeletionGracePeriodSeconds
	}
	content["metadata"] = previous["metadata"] // assemble replaces it
	if meta.Generation > 0 && !equality.Semantic.DeepEqual(content, previous) {
		meta.Generation++
	}
	return content, meta
}

// withStatusOf returns a shallow copy of the content with the status of source.
func withStatusOf(source, content map[string]any) map[string]any {
	out := maps.Clone(content)
	delete(out, "status")
	if status, ok := source["status"]; ok {
		out["status"] = status
	}
	return out
}

// withoutTimes returns a shallow copy that ignores the order and the times of the managed fields.
func withoutTimes(content map[string]any) map[string]any {
	entries, _ := metadataOf(content)["managedFields"].([]any)
	byOwner := map[[4]any]any{}
	for _, entry := range entries {
		e := entry.(map[string]any)
		byOwner[[4]any{e["manager"], e["operation"], e["apiVersion"], e["subresource"]}] = e["fieldsV1"]
	}
	return withMetadata(content, "managedFields", byOwner)
}
