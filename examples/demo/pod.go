// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"archive/tar"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/crosswatch-io/crosswatch/test/framework/controlplane"
)

// pod is a process that runs the first container of a Deployment. It is immutable.
type pod struct {
	deployment *appsv1.Deployment
	// address replaces port 9443, because all pods share the host's network.
	address string
	stop    func()
}

func (p *pod) runs(d *appsv1.Deployment) bool {
	return p.deployment.UID == d.UID && equality.Semantic.DeepEqual(p.deployment.Spec.Template, d.Spec.Template)
}

func (p *pod) isListening(ctx context.Context) bool {
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", p.address)
	return err == nil && conn.Close() == nil
}

func (n *node) startPod(ctx context.Context, d *appsv1.Deployment) (*pod, error) {
	root := filepath.Join(n.dir, "pods", d.Name)
	template := &d.Spec.Template
	if err := n.mountSecrets(ctx, root, &template.Spec); err != nil {
		return nil, err
	}
	container := &template.Spec.Containers[0]
	entrypoint, err := n.pull(ctx, container.Image, root)
	if err != nil {
		return nil, err
	}
	address, err := controlplane.FreeAddress(ctx)
	if err != nil {
		return nil, err
	}
	env := append(environment(root, template), "LISTEN_ADDRESS="+address)
	stop, err := n.exec(ctx, template.Spec.ServiceAccountName, append(entrypoint, container.Args...), env)
	if err != nil {
		return nil, err
	}
	return &pod{deployment: d, address: address, stop: stop}, nil
}

// mountSecrets writes the container's Secret volumes under root.
func (n *node) mountSecrets(ctx context.Context, root string, spec *corev1.PodSpec) error {
	for _, mount := range spec.Containers[0].VolumeMounts {
		i := slices.IndexFunc(spec.Volumes, func(v corev1.Volume) bool { return v.Name == mount.Name && v.Secret != nil })
		if i < 0 {
			return fmt.Errorf("volume %q is not a Secret", mount.Name)
		}
		secret, err := n.client.CoreV1().Secrets(namespace).Get(ctx, spec.Volumes[i].Secret.SecretName, metav1.GetOptions{})
		if err != nil {
			return err
		}
		for key, value := range secret.Data {
			if err := writeFile(filepath.Join(root, mount.MountPath, key), value, 0o600); err != nil {
				return err
			}
		}
	}
	return nil
}

// environment resolves the container's variables, and moves absolute paths under root.
func environment(root string, template *corev1.PodTemplateSpec) []string {
	fields := map[string]string{"metadata.namespace": namespace}
	for key, value := range template.Labels {
		fields["metadata.labels['"+key+"']"] = value
	}
	variables := template.Spec.Containers[0].Env
	env := make([]string, 0, len(variables))
	references := make([]string, 0, 2*len(variables))
	for _, v := range variables {
		value := strings.NewReplacer(references...).Replace(v.Value)
		if v.ValueFrom != nil && v.ValueFrom.FieldRef != nil {
			value = fields[v.ValueFrom.FieldRef.FieldPath]
		}
		references = append(references, "$("+v.Name+")", value)
		if path.IsAbs(value) {
			value = filepath.Join(root, value)
		}
		env = append(env, v.Name+"="+value)
	}
	return env
}

// pull extracts the binary of the image's entrypoint under root, and returns the command to run.
func (n *node) pull(ctx context.Context, reference, root string) ([]string, error) {
	ref, err := name.ParseReference(reference)
	if err != nil {
		return nil, err
	}
	image, err := remote.Image(ref, append(n.registry.RemoteOptions(), remote.WithContext(ctx))...)
	if err != nil {
		return nil, err
	}
	config, err := image.ConfigFile()
	if err != nil {
		return nil, err
	}
	command := config.Config.Entrypoint
	if len(command) == 0 {
		return nil, fmt.Errorf("image %s has no entrypoint", reference)
	}
	binary, err := readImageFile(image, command[0])
	if err != nil {
		return nil, fmt.Errorf("cannot read %s from image %s: %w", command[0], reference, err)
	}
	command[0] = filepath.Join(root, command[0])
	return command, writeFile(command[0], binary, 0o700)
}

func readImageFile(image v1.Image, file string) ([]byte, error) {
	flattened := mutate.Extract(image)
	defer flattened.Close()
	for archive := tar.NewReader(flattened); ; {
		header, err := archive.Next()
		if err != nil {
			return nil, err
		}
		if path.Join("/", header.Name) == file {
			return io.ReadAll(archive)
		}
	}
}

func writeFile(file string, content []byte, mode os.FileMode) error {
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		return err
	}
	return os.WriteFile(file, content, mode)
}
