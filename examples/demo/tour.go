// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package main

const (
	rolloutStatus = "kubectl crosswatch rollout status logs"

	// Exit codes of diff(1), of kubectl, of the plugin's diff, and of its rollout status.
	exitDiffers     = 1
	exitDenied      = 1
	exitDestructive = 2
	exitHalted      = 3
	exitWaiting     = 4

	readyPath       = `{.status.conditions[?(@.type=="Ready")].status}`
	healthyPath     = `{.status.conditions[?(@.type=="Healthy")].status}`
	establishedPath = `{.status.conditions[?(@.type=="Established")].status}`
	xrPath          = `ready=` + readyPath + ` healthy=` + healthyPath + ` held={.status.deletionHolds[*].resources[*].kind}`
	// A Bucket's generation counts every change to its spec, including one that was reverted.
	bucketPath = `generation={.metadata.generation} ready=` + readyPath + ` key={.status.atProvider.encryptionKey}`

	healthyXR       = "ready=True healthy=True held="
	unchangedBucket = "generation=1 ready=True key="
	updatedBucket   = "generation=2 ready=True key=logs"
	repairedBucket  = "generation=3 ready=True key=logs"
)

// tour changes a platform in several ways, and checks all of its data after each change.
func (d *demo) tour() []scene {
	d.queryAPI = true
	d.controllerManager = true
	d.columns = 100 // the width of the recording
	// A grace period could keep the Buckets until the revert, even if the hold did not work.
	d.operator.DeletionGracePeriod = 0
	scenes := []scene{
		{"Crosswatch: change your platform without losing data", d.introduction()},
		{"1/5  A template bug deletes nothing", d.templateBug()},
		{"2/5  An XRD typo is refused", d.xrdTypo()},
		{"3/5  A rename keeps its object", d.rename()},
		{"4/5  A bad release stops at one XR", d.badRelease()},
		{"4/5  The fix rolls out in steps", d.fix()},
		{"5/5  A pruned XR is not deleted", d.prunedXR()},
	}
	for i := range scenes {
		scenes[i].play = sequence(scenes[i].play, d.checkData, d.reportData)
	}
	return scenes
}

func (d *demo) introduction() action {
	return sequence(
		d.note("Starting a local control plane, the operator, a provider and two functions..."),
		d.startRegistry,
		d.push("function-template", oldVersion, "function.yaml", "/function", "template"),
		d.push("function-ready", oldVersion, "function.yaml", "/function", "ready"),
		d.push("provider-storage", oldVersion, "provider.yaml", "/provider"),
		d.startCluster, d.startOperator, d.installTour,
		d.expect(packages, healthyPath, counts{"True": 3}),
		d.servePortForwarding,
		d.note("Each of 30 XRs composes a Bucket. The provider keeps a Bucket's data in a directory."),
		d.shell("kubectl apply -f definition.yaml -f composition.yaml", 0),
		d.createXRs,
		d.expect("logstores", xrPath, counts{healthyXR: allXRs}),
		d.writeData,
		d.shell("kubectl crosswatch trace logstore/prod-01", 0, "[protected]", "is denied"),
		d.shell("cat buckets/prod-01/"+dataFile, 0, data("prod-01")),
	)
}

func (d *demo) templateBug() action {
	return sequence(
		d.note("A typo drops the Bucket from the desired state of every XR."),
		d.shell("diff composition.yaml updates/template-bug.yaml", exitDiffers),
		d.shell("kubectl apply -f updates/template-bug.yaml", 0),
		d.expect("logstores", `{.status.conditions[?(@.type=="DeletionsHeld")].reason}`, counts{"ResourcesProtected": allXRs}),
		d.note("The operator keeps the Buckets until you revert the change or confirm it."),
		d.shell("kubectl crosswatch trace logstore/prod-01", 0, "held: prune destroys it"),
		d.shell("kubectl apply -f composition.yaml   # revert", 0),
		d.expect("logstores", xrPath, counts{healthyXR: allXRs}),
		d.shell("cat buckets/prod-01/"+dataFile, 0, data("prod-01")),
	)
}

func (d *demo) xrdTypo() action {
	return sequence(
		d.note("With this schema, the API server would erase spec.storage from every XR."),
		d.shell("diff definition.yaml updates/xrd-typo.yaml", exitDiffers),
		d.shell("kubectl apply -f updates/xrd-typo.yaml", 0),
		d.expect("xrds", `{.status.conditions[?(@.type=="Stalled")].reason}`, counts{"ChangeRefused": 1}),
		d.note("The operator does not update the CRD, so the values stay."),
		d.shell(`kubectl get xrds -o jsonpath='{..conditions[?(@.type=="Stalled")].reason}'`, 0, "ChangeRefused"),
		d.shell("kubectl get logstore/prod-01 -o jsonpath='{.spec.storage}'", 0, "durable"),
		d.shell("kubectl apply -f definition.yaml   # revert", 0),
		d.expect("xrds", establishedPath, counts{"True": 1}),
		d.expect("logstores", "{.spec.storage}", counts{"durable": allXRs}),
	)
}

func (d *demo) rename() action {
	const showUID = "kubectl get buckets -l crossplane.io/composite=prod-01 -o jsonpath='{.items[*].metadata.uid}'"
	return sequence(
		d.note("A new resource name normally means a new object. One annotation moves the old one instead."),
		d.shell("diff composition.yaml updates/rename.yaml", exitDiffers),
		d.shell("kubectl crosswatch diff -f updates/rename.yaml 2>&1 | grep -e Verdict -e Summary", 0, "Verdict: changes", " 0 removed, 0 added"),
		d.note("The preview removes nothing, and the UID is the same before and after."),
		d.shell(showUID, 0),
		d.shell("kubectl apply -f updates/rename.yaml", 0),
		d.expect("buckets", `{.metadata.annotations.crossplane\.io/composition-resource-name}`, counts{"archive": allXRs}),
		d.expect("logstores", xrPath, counts{healthyXR: allXRs}),
		d.shell(showUID, 0),
	)
}

func (d *demo) badRelease() action {
	return sequence(
		d.note("A RolloutPolicy moves one dev XR, then the other four, and the rest after approval."),
		d.shell("kubectl apply -f rollout-policy.yaml", 0),
		d.expect("rolloutpolicies", `{.status.conditions[?(@.type=="RolledOut")].status}`, counts{"True": 1}),
		d.note("This release is valid, but the provider has no such key."),
		d.shell("diff updates/rename.yaml updates/bad-release.yaml", exitDiffers),
		d.shell("kubectl apply -f updates/bad-release.yaml", 0),
		d.shell(rolloutStatus, exitHalted, `encryption key "lgos" does not exist`),
		d.expectMoved(1),
		d.expect("logstores", xrPath, counts{"ready=True healthy=False held=": 1, healthyXR: allXRs - 1}),
		d.expect("buckets", bucketPath, counts{"generation=2 ready=True key=": 1, unchangedBucket: allXRs - 1}),
		d.note("The other 29 XRs have not changed."),
	)
}

func (d *demo) fix() action {
	return sequence(
		d.note("The fix reaches the failed XR first, and then the other dev XRs."),
		d.shell("kubectl apply -f updates/fix.yaml", 0),
		d.shell(rolloutStatus+" | tail -n 3", exitWaiting, "needs approval"),
		d.expectMoved(devXRs),
		d.expect("buckets", bucketPath, counts{repairedBucket: 1, updatedBucket: devXRs - 1, unchangedBucket: prodXRs}),
		d.shell("kubectl crosswatch rollout promote logs --yes", 0, "Approved"),
		d.shell(rolloutStatus+" | tail -n 2", 0, "Complete"),
		d.expectMoved(allXRs),
		d.expect("logstores", xrPath, counts{healthyXR: allXRs}),
		d.expect("buckets", bucketPath, counts{repairedBucket: 1, updatedBucket: allXRs - 1}),
	)
}

func (d *demo) prunedXR() action {
	const sync = "kubectl apply -f xrs --prune -l env --prune-allowlist=platform.example.org/v1/LogStore >/dev/null"
	return sequence(
		d.note("A manifest goes missing, so the next sync prunes its XR."),
		d.shell("mv xrs/prod-01.yaml .", 0),
		d.shell(sync, exitDenied, "Bucket/", "crosswatch.io/allow-deletion=true"),
		d.note("The API server denies the deletion until you confirm it, so a revert is enough."),
		d.shell("mv prod-01.yaml xrs   # revert", 0),
		d.shell(sync, 0),
		d.expect("logstores", xrPath+"{.metadata.deletionTimestamp}", counts{healthyXR: allXRs}),
		d.shell("cat buckets/prod-01/"+dataFile, 0, data("prod-01")),
		d.note("A Provider is protected too, and a preview finds such a mistake before it is merged."),
		d.shell("kubectl crosswatch diff --delete provider/provider-storage 2>&1 | grep -e ---", exitDestructive, "would be denied"),
	)
}
