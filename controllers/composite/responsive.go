// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package composite

import (
	"fmt"

	commonv1 "github.com/crosswatch-io/crosswatch/api/common/v1"
	"github.com/crosswatch-io/crosswatch/internal/engine"
)

// responsiveCondition reports whether the XR's reconciles are throttled.
func responsiveCondition(circuit engine.Circuit, namespace string) commonv1.Condition {
	if circuit.Open {
		return commonv1.False(commonv1.TypeResponsive, commonv1.ReasonWatchCircuitOpen, loopMessage(circuit, namespace))
	}
	return commonv1.True(commonv1.TypeResponsive, commonv1.ReasonWatchCircuitClosed)
}

// loopMessage names the object that causes the throttling. It cannot name the competing field
// manager, because the cache holds only the operator's own managed fields.
func loopMessage(circuit engine.Circuit, namespace string) string {
	cause := engine.Cause{Kind: circuit.Object.Kind, Object: circuit.Object.Name}
	name := cause.Describe(namespace)
	if circuit.Unstable {
		return fmt.Sprintf("Reconciliation is throttled: %s is in an update loop, because the pipeline's output for it changes on every call. "+
			"Check the functions for a random value, a timestamp, or a value that is derived from the object itself.", name)
	}
	if circuit.Rewritten {
		return fmt.Sprintf("Reconciliation is throttled: %s is in an update loop. "+
			"Check metadata.managedFields for a competing field manager.", name)
	}
	return fmt.Sprintf("Reconciliation is throttled by up to one second: changes to %s cause too many writes. "+
		"Check for random names or values in the pipeline's output, and for a controller that updates the object in response to this XR's writes, "+
		"or make the function depend on fewer of its fields.", name)
}
