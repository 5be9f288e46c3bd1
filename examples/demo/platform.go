// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

const (
	claim    = "archives.platform.example.org/invoices"
	packages = "configurations,providers,functions"
	uidsPath = `{range .items[*]}{.kind} {.metadata.name} {.metadata.uid} {.metadata.deletionTimestamp}{"\n"}{end}`
)

// platform installs, upgrades, rolls back and uninstalls a platform that is distributed as packages.
func (d *demo) platform() []scene {
	d.queryAPI = false
	d.controllerManager = true
	d.enforceOwnerReferences = true
	d.operator.Packages.DependencyUpgrades = true
	d.operator.Packages.DependencyDowngrades = true
	return []scene{
		{"Start a registry and push a Configuration, a Provider and two Functions", sequence(
			d.startRegistry,
			d.push("function-patch", oldVersion, "function.yaml", "/function", "patch"),
			d.push("function-ready", oldVersion, "function.yaml", "/function", "ready"),
			d.push("provider-storage", oldVersion, "provider.yaml", "/provider", "--package-version="+oldVersion),
			d.push("provider-storage", newVersion, "provider.yaml", "/provider", "--package-version="+newVersion),
			d.push("platform", oldVersion, "configuration.yaml"),
			d.push("platform", newVersion, "configuration.yaml"),
		)},
		{"Start a control plane and a simulated node", d.startCluster},
		{"Start the RBAC manager and the operator", d.startOperator},
		{"Apply the Configuration, which installs its dependencies", func(ctx context.Context) error { return d.install(ctx, oldVersion) }},
		{"Check the provider's admission webhook", d.checkWebhook},
		{"Create a claim and wait until it is Ready", d.createClaim},
		{"Upgrade to " + newVersion, func(ctx context.Context) error { return d.changeVersion(ctx, newVersion) }},
		{"Roll back to " + oldVersion, func(ctx context.Context) error { return d.changeVersion(ctx, oldVersion) }},
		{"Confirm the deletion of the claim, and delete it", d.deleteClaim},
		{"Uninstall the packages", d.uninstall},
	}
}

// install applies the Configuration and waits until it and its dependencies are healthy.
func (d *demo) install(ctx context.Context, version string) error {
	if err := d.apply(ctx, "install.yaml", version); err != nil {
		return err
	}
	want := fmt.Sprintf("%[1]s/platform:%[2]s=True %[1]s/provider-storage:%[2]s=True %[1]s/function-patch:%[3]s=True %[1]s/function-ready:%[3]s=True",
		d.registry.Ref("acme"), version, oldVersion)
	err := d.waitFor(ctx, packages, `{range .items[*]}{.status.currentIdentifier}={.status.conditions[?(@.type=="Healthy")].status} {end}`, want)
	if err != nil {
		return err
	}
	return d.shell("kubectl get pkg", 0)(ctx)
}

// checkWebhook proves that the API server reaches the provider and trusts its certificate.
func (d *demo) checkWebhook(ctx context.Context) error {
	return d.eventually(ctx, func() error {
		out, _ := d.plane.KubectlCombinedOutput(ctx, "create", "--dry-run=server", "-f", filepath.Join(manifests, "invalid-bucket.yaml"))
		if !strings.Contains(out, "must not contain a dot") {
			return fmt.Errorf("the provider's webhook did not deny an invalid Bucket: %s", out)
		}
		return nil
	})
}

func (d *demo) createClaim(ctx context.Context) error {
	if err := errors.Join(d.apply(ctx, "providerconfig.yaml", ""), d.apply(ctx, "claim.yaml", "")); err != nil {
		return err
	}
	if err := d.waitClaim(ctx, oldVersion); err != nil {
		return err
	}
	bucket, err := d.get(ctx, claim, "{.status.bucket.path}")
	if err != nil {
		return err
	}
	d.userFile = filepath.Join(bucket, "invoice.txt")
	if err := os.WriteFile(d.userFile, []byte("paid"), 0o600); err != nil {
		return err
	}
	if d.uids, err = d.listUIDs(ctx); err != nil {
		return err
	}
	// The garbage collector must know the new kinds for the later checks to be meaningful.
	return d.plane.RestartControllerManager(ctx)
}

// waitClaim waits until the claim is Ready and reflects this version of both the Composition and the
// provider.
func (d *demo) waitClaim(ctx context.Context, version string) error {
	err := d.waitFor(ctx, claim, `{.status.conditions[?(@.type=="Ready")].status}: {.status.bucket.description}, provider {.status.bucket.providerVersion}`,
		fmt.Sprintf("True: billing on platform %[1]s, provider %[1]s", version))
	if err != nil {
		return err
	}
	return d.shell("kubectl get "+claim, 0)(ctx)
}

// changeVersion installs another version and checks that no object was recreated and no data lost.
func (d *demo) changeVersion(ctx context.Context, version string) error {
	if err := d.install(ctx, version); err != nil {
		return err
	}
	if err := d.waitClaim(ctx, version); err != nil {
		return err
	}
	uids, err := d.listUIDs(ctx)
	if err != nil {
		return err
	}
	if uids != d.uids {
		return fmt.Errorf("objects were recreated; before:\n%s\nafter:\n%s", d.uids, uids)
	}
	if _, err := os.Stat(d.userFile); err != nil {
		return fmt.Errorf("the bucket lost its content: %w", err)
	}
	return d.checkWebhook(ctx)
}

func (d *demo) listUIDs(ctx context.Context) (string, error) {
	return d.get(ctx, "crds,xrds,archives,xarchives,buckets", uidsPath)
}

func (d *demo) deleteClaim(ctx context.Context) error {
	const confirmation = "crosswatch.io/allow-deletion=true"
	if out, _ := d.plane.KubectlCombinedOutput(ctx, "delete", "--wait=false", claim); !strings.Contains(out, confirmation) {
		return fmt.Errorf("the API server did not deny the unconfirmed deletion of %s: %s", claim, out)
	}
	if err := d.shell("kubectl annotate "+claim+" "+confirmation, 0)(ctx); err != nil {
		return err
	}
	if err := d.shell("kubectl delete --wait=false "+claim, 0)(ctx); err != nil {
		return err
	}
	if err := d.waitFor(ctx, "archives,xarchives,buckets", "{.items[*].metadata.name}", ""); err != nil {
		return err
	}
	if _, err := os.Stat(filepath.Dir(d.userFile)); !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("the provider did not delete %s", filepath.Dir(d.userFile))
	}
	return nil
}

// uninstall deletes the Configuration first, because it would reinstall its dependencies.
func (d *demo) uninstall(ctx context.Context) error {
	if err := d.shell("kubectl delete configuration/platform", 0)(ctx); err != nil {
		return err
	}
	if err := d.waitFor(ctx, "configurationrevisions,xrds,compositions", "{.items[*].metadata.name}", ""); err != nil {
		return err
	}
	if err := d.shell("kubectl delete providers,functions --all", 0)(ctx); err != nil {
		return err
	}
	if err := d.waitFor(ctx, "lock/lock", "{.packages[*].name}", ""); err != nil {
		return err
	}
	return d.eventually(ctx, func() error {
		out, err := d.plane.Kubectl(ctx, "get", "-o=name", "--namespace="+namespace, packages+",providerrevisions,functionrevisions,crds,mrds,"+
			"clusterroles,clusterrolebindings,validatingwebhookconfigurations,deployments,services,serviceaccounts,secrets")
		for object := range strings.FieldsSeq(out) {
			if strings.Contains(object, "acme-") || strings.Contains(object, "example.org") {
				err = errors.Join(err, fmt.Errorf("%s was left behind", object))
			}
		}
		return err
	})
}
