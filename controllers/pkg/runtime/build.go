// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package runtime

import (
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	pkgv1 "github.com/crosswatch-io/crosswatch/api/pkg/v1"
	"github.com/crosswatch-io/crosswatch/api/pkg/v1beta1"
)

const (
	// runAsID is the default user and group ID of a function.
	runAsID int64 = 2000

	// minReadySeconds delays a pod's availability until it has a DNS record. Resolvers cache the
	// NXDOMAIN response to an earlier lookup.
	minReadySeconds int32 = 5

	// preStopSeconds keeps a terminating pod serving for longer than the call timeout. Functions
	// built with the SDKs drop in-flight calls when they are stopped.
	preStopSeconds int64 = 25
	gracePeriod    int64 = 35

	certificatesVolume     = "tls-server-certs"
	annotationCertificates = "crosswatch.io/certificates"
)

// buildServiceAccount returns the ServiceAccount of a revision's pods, and whether config sets its
// name.
func buildServiceAccount(revision *pkgv1.FunctionRevision, config *v1beta1.DeploymentRuntimeConfig) (account *corev1.ServiceAccount, named bool) {
	var template *v1beta1.TemplateMetadata
	if t := config.Spec.ServiceAccountTemplate; t != nil {
		template = t.Metadata
	}
	account = &corev1.ServiceAccount{ObjectMeta: metadataOf(revision, template)}
	if template != nil && template.Name != nil {
		// Other functions may share a named ServiceAccount, so omit the revision's labels.
		account.Name = *template.Name
		account.Labels, account.Annotations = mergeMaps(template.Labels), mergeMaps(template.Annotations)
		return account, true
	}
	return account, false
}

// buildService returns a headless Service that selects a revision's pods.
func buildService(revision *pkgv1.FunctionRevision, name string, config *v1beta1.DeploymentRuntimeConfig) *corev1.Service {
	var template *v1beta1.TemplateMetadata
	if t := config.Spec.ServiceTemplate; t != nil {
		template = t.Metadata
	}
	service := &corev1.Service{
		ObjectMeta: metadataOf(revision, template),
		Spec: corev1.ServiceSpec{
			ClusterIP: corev1.ClusterIPNone,
			Selector:  selectorOf(revision),
			Ports:     []corev1.ServicePort{{Name: portName, Protocol: corev1.ProtocolTCP, Port: port, TargetPort: intstr.FromString(portName)}},
		},
	}
	service.Name = name
	return service
}

// buildDeployment returns a revision's Deployment. Functions read certificates only at startup, so
// the pod template carries their hash and a change triggers a rollout.
func buildDeployment(revision *pkgv1.FunctionRevision, config *v1beta1.DeploymentRuntimeConfig, account, certificates string) *appsv1.Deployment {
	var template v1beta1.DeploymentTemplate
	if t := config.Spec.DeploymentTemplate; t != nil {
		t.DeepCopyInto(&template)
	}
	d := &appsv1.Deployment{ObjectMeta: metadataOf(revision, template.Metadata)}
	if template.Spec != nil {
		d.Spec = *template.Spec
	}
	d.Spec.Selector = &metav1.LabelSelector{MatchLabels: selectorOf(revision)}
	defaultStrategy(&d.Spec.Strategy)
	if d.Spec.MinReadySeconds == 0 {
		d.Spec.MinReadySeconds = minReadySeconds
	}
	pod := &d.Spec.Template
	pod.Labels = mergeMaps(revision.Spec.CommonLabels, pod.Labels, labelsOf(revision))
	pod.Annotations = mergeMaps(revision.Spec.CommonAnnotations, pod.Annotations, map[string]string{annotationCertificates: certificates})
	completePod(&pod.Spec, revision, account)
	return d
}

// defaultStrategy defaults to a rolling update that starts a new pod before it stops an old one.
func defaultStrategy(s *appsv1.DeploymentStrategy) {
	if s.Type == "" {
		s.Type = appsv1.RollingUpdateDeploymentStrategyType
	}
	if s.Type == appsv1.RollingUpdateDeploymentStrategyType && s.RollingUpdate == nil {
		s.RollingUpdate = &appsv1.RollingUpdateDeployment{MaxUnavailable: ptr.To(intstr.FromInt32(0)), MaxSurge: ptr.To(intstr.FromInt32(1))}
	}
}

func completePod(pod *corev1.PodSpec, revision *pkgv1.FunctionRevision, account string) {
	if pod.ServiceAccountName == "" {
		pod.ServiceAccountName = account
	}
	if pod.TerminationGracePeriodSeconds == nil {
		pod.TerminationGracePeriodSeconds = ptr.To(gracePeriod)
	}
	pod.ImagePullSecrets = withSecrets(pod.ImagePullSecrets, revision.Spec.PackagePullSecrets)
	// Both security contexts have Crossplane's defaults, which published functions rely on. Each is
	// defaulted as a whole, so an empty one disables the default.
	if pod.SecurityContext == nil {
		pod.SecurityContext = &corev1.PodSecurityContext{RunAsNonRoot: ptr.To(true), RunAsUser: ptr.To(runAsID), RunAsGroup: ptr.To(runAsID)}
	}
	pod.Volumes = slices.DeleteFunc(pod.Volumes, func(v corev1.Volume) bool { return v.Name == certificatesVolume })
	pod.Volumes = append(pod.Volumes, corev1.Volume{
		Name: certificatesVolume,
		VolumeSource: corev1.VolumeSource{
			Secret: &corev1.SecretVolumeSource{SecretName: ptr.Deref(revision.Spec.TLSServerSecretName, serverSecretName(revision.Name))},
		},
	})
	i := slices.IndexFunc(pod.Containers, func(c corev1.Container) bool { return c.Name == containerName })
	if i < 0 {
		pod.Containers = append([]corev1.Container{{Name: containerName}}, pod.Containers...)
		i = 0
	}
	completeContainer(&pod.Containers[i], revision)
}

// withSecrets appends pull secrets and skips duplicates, which the API server rejects.
func withSecrets(secrets, more []corev1.LocalObjectReference) []corev1.LocalObjectReference {
	for _, secret := range more {
		if !slices.Contains(secrets, secret) {
			secrets = append(secrets, secret)
		}
	}
	return secrets
}

func completeContainer(c *corev1.Container, revision *pkgv1.FunctionRevision) {
	if c.Image == "" {
		c.Image = revision.Spec.Image
	}
	if c.ImagePullPolicy == "" {
		c.ImagePullPolicy = ptr.Deref(revision.Spec.PackagePullPolicy, "")
	}
	if c.SecurityContext == nil {
		c.SecurityContext = &corev1.SecurityContext{
			RunAsNonRoot: ptr.To(true), RunAsUser: ptr.To(runAsID), RunAsGroup: ptr.To(runAsID),
			Privileged: ptr.To(false), AllowPrivilegeEscalation: ptr.To(false),
		}
	}
	c.Ports = slices.DeleteFunc(c.Ports, func(p corev1.ContainerPort) bool { return p.Name == portName || p.ContainerPort == port })
	c.Ports = append(c.Ports, corev1.ContainerPort{Name: portName, ContainerPort: port, Protocol: corev1.ProtocolTCP})
	ours := environmentOf(revision)
	c.Env = slices.DeleteFunc(c.Env, func(v corev1.EnvVar) bool {
		return slices.ContainsFunc(ours, func(o corev1.EnvVar) bool { return o.Name == v.Name })
	})
	c.Env = append(ours, c.Env...)
	c.VolumeMounts = slices.DeleteFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return m.MountPath == certificatesDir })
	c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: certificatesVolume, MountPath: certificatesDir, ReadOnly: true})
	if c.ReadinessProbe == nil {
		// A gRPC probe would fail, because the kubelet presents no client certificate.
		c.ReadinessProbe = &corev1.Probe{
			ProbeHandler:  corev1.ProbeHandler{TCPSocket: &corev1.TCPSocketAction{Port: intstr.FromString(portName)}},
			PeriodSeconds: 1,
		}
	}
	if c.Lifecycle == nil {
		c.Lifecycle = &corev1.Lifecycle{PreStop: &corev1.LifecycleHandler{Sleep: &corev1.SleepAction{Seconds: preStopSeconds}}}
	}
}

func environmentOf(revision *pkgv1.FunctionRevision) []corev1.EnvVar {
	return []corev1.EnvVar{
		{Name: "FUNCTION_NAME", Value: functionOwning(revision)},
		{Name: "REVISION_NAME", Value: revision.Name},
		{Name: "REVISION_UID", Value: string(revision.UID)},
		{Name: "POD_NAMESPACE", ValueFrom: &corev1.EnvVarSource{
			FieldRef: &corev1.ObjectFieldSelector{APIVersion: "v1", FieldPath: "metadata.namespace"},
		}},
		{Name: "TLS_SERVER_CERTS_DIR", Value: certificatesDir},
	}
}

// metadataOf returns the metadata for one of the revision's runtime objects.
func metadataOf(revision *pkgv1.FunctionRevision, template *v1beta1.TemplateMetadata) metav1.ObjectMeta {
	if template == nil {
		template = &v1beta1.TemplateMetadata{}
	}
	return metav1.ObjectMeta{
		Name:        revision.Name,
		Labels:      mergeMaps(revision.Spec.CommonLabels, template.Labels, labelsOf(revision)),
		Annotations: mergeMaps(revision.Spec.CommonAnnotations, template.Annotations),
	}
}

func labelsOf(revision *pkgv1.FunctionRevision) map[string]string {
	return mergeMaps(selectorOf(revision), map[string]string{LabelManagedBy: ManagedBy})
}

// selectorOf returns the labels that select a revision's pods. They must not change, because a
// Deployment's selector is immutable.
func selectorOf(revision *pkgv1.FunctionRevision) map[string]string {
	return map[string]string{labelFunction: functionOwning(revision), labelRevision: revision.Name}
}

// mergeMaps returns a new map in which later arguments take precedence, or nil if all are empty.
func mergeMaps(all ...map[string]string) map[string]string {
	var out map[string]string
	for _, m := range all {
		if out == nil && len(m) > 0 {
			out = map[string]string{}
		}
		maps.Copy(out, m)
	}
	return out
}
