// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"errors"
	"fmt"
	"math"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/client-go/tools/leaderelection"

	"github.com/crosswatch-io/crosswatch/controllers/watchstatus"
	"github.com/crosswatch-io/crosswatch/internal/function/inspect"
)

// minInterval keeps a typing error, such as 30 instead of 30s, from becoming a busy loop.
const minInterval = 10 * time.Millisecond

// Validate returns all validation errors, each prefixed with its flag name.
func (o *Options) Validate() error {
	return errors.Join(
		validateNamespace("--namespace", o.Namespace),
		validateNamespace("--crossplane-namespace", o.CrossplaneNamespace),
		validateAddress("--metrics-bind-address", o.MetricsBindAddress),
		validateAddress("--health-probe-bind-address", o.HealthProbeBindAddress),
		validateAddress("--pprof-bind-address", o.PprofBindAddress),
		validateAddress("--webhook-bind-address", o.WebhookBindAddress),
		o.validateWebhookURL(),
		o.validateQuery(),
		o.validateLease(),
		o.validateShard(),
		validateInterval("--sync-interval", o.SyncInterval),
		validateOptionalInterval("--max-burst-delay", o.MaxBurstDelay),
		validateInterval("--sweep-interval", o.SweepInterval),
		o.validateStatusInterval(),
		validateOptionalInterval("--default-response-ttl", o.DefaultResponseTTL),
		validateOptionalInterval("--deletion-grace-period", o.DeletionGracePeriod),
		o.validateMessageLimit(),
		validateInterval("--function-call-timeout", o.FunctionCallTimeout),
		validateLimit("--max-decoded-object-bytes", o.MaxDecodedObjectBytes, 1<<20),
		validateLimit("--max-composed-resources", int64(o.MaxComposedResources), 1),
		o.validateConcurrency(),
		o.validatePackageRuntime(),
		o.validateInspect(),
		validateOneOf("--log-level", o.LogLevel, LogLevelDebug, LogLevelInfo, LogLevelError),
		validateOneOf("--log-format", o.LogFormat, LogFormatJSON, LogFormatConsole),
		o.validateRetries(),
		validateInterval("failure tolerance", o.FailureTolerance),
		o.validateClock(),
	)
}

func validateOptionalInterval(flag string, interval time.Duration) error {
	if interval == 0 {
		return nil
	}
	return validateInterval(flag, interval)
}

func validateNamespace(flag, name string) error {
	if errs := validation.IsDNS1123Label(name); len(errs) > 0 {
		return fmt.Errorf("%s: %q is not a valid namespace name: %s", flag, name, strings.Join(errs, ", "))
	}
	return nil
}

// validateWebhookURL rejects URLs that the API server does not accept, and IP addresses, which the
// generated certificate does not cover.
func (o *Options) validateWebhookURL() error {
	if o.WebhookURL == "" {
		return nil
	}
	parsed, err := url.Parse(o.WebhookURL)
	if err != nil || parsed.Scheme != "https" || parsed.Hostname() == "" || net.ParseIP(parsed.Hostname()) != nil || parsed.RawQuery != "" {
		return fmt.Errorf("--webhook-url: %q must be an HTTPS URL with a DNS name and no query, such as https://localhost:9443", o.WebhookURL)
	}
	return nil
}

// validateLease checks that the leader can retry a renewal, and stops before its Lease expires.
func (o *Options) validateLease() error {
	lease := o.LeaderElectLeaseDuration
	renew := o.LeaderElectRenewDeadline
	retry := o.LeaderElectRetryPeriod
	var errs []error
	if lease < time.Second || lease%time.Second != 0 {
		errs = append(errs, fmt.Errorf("--leader-elect-lease-duration: must be whole seconds, at least one, not %s", lease))
	}
	if renew >= lease {
		errs = append(errs, fmt.Errorf("--leader-elect-renew-deadline: must be less than the lease duration of %s, not %s", lease, renew))
	}
	if longest := time.Duration(leaderelection.JitterFactor * float64(retry)); longest >= renew {
		errs = append(errs, fmt.Errorf("--leader-elect-retry-period: %g times the period must be less than the renew deadline of %s, not %s",
			leaderelection.JitterFactor, renew, longest))
	}
	return errors.Join(append(errs, validateInterval("--leader-elect-retry-period", retry))...)
}

// validateLimit rejects likely unit mistakes in a limit that zero disables.
func validateLimit(flag string, value, least int64) error {
	if value != 0 && value < least {
		return fmt.Errorf("%s: must be 0 or at least %d, not %d", flag, least, value)
	}
	return nil
}

// validateMessageLimit rejects likely unit mistakes, such as 64 for 64 MiB, and values above the
// protobuf size limit.
func (o *Options) validateMessageLimit() error {
	const minBytes = 64 << 10
	const maxBytes = math.MaxInt32
	if o.FunctionMessageLimit < minBytes || o.FunctionMessageLimit > maxBytes {
		return fmt.Errorf("--function-message-limit: must be between %d and %d bytes, not %d", minBytes, maxBytes, o.FunctionMessageLimit)
	}
	return nil
}

func (o *Options) validateConcurrency() error {
	if o.MaxConcurrentApplies < 1 {
		return fmt.Errorf("--max-concurrent-applies: must be at least 1, not %d", o.MaxConcurrentApplies)
	}
	if o.MaxConcurrentReconciles < 1 {
		return fmt.Errorf("--max-concurrent-reconciles: must be at least 1, not %d", o.MaxConcurrentReconciles)
	}
	return nil
}

func (o *Options) validateRetries() error {
	if o.RetryBaseDelay <= 0 || o.RetryMaxDelay < o.RetryBaseDelay {
		return fmt.Errorf("retry delays: want 0 < base <= max, not base %s and max %s", o.RetryBaseDelay, o.RetryMaxDelay)
	}
	return nil
}

func (o *Options) validateClock() error {
	if o.Clock == nil {
		return errors.New("clock: must not be nil")
	}
	return nil
}

func (o *Options) validateInspect() error {
	if o.Inspect == "" {
		return nil
	}
	if _, err := inspect.ParseDestination(o.Inspect); err != nil {
		return fmt.Errorf("--inspect: %w", err)
	}
	return nil
}

// validateStatusInterval caps the interval at the DependencyWatchStatus heartbeat.
func (o *Options) validateStatusInterval() error {
	if o.StatusInterval > watchstatus.Heartbeat {
		return fmt.Errorf("--status-interval: must be at most %s, not %s", watchstatus.Heartbeat, o.StatusInterval)
	}
	return validateInterval("--status-interval", o.StatusInterval)
}

func validateInterval(name string, interval time.Duration) error {
	if interval < minInterval {
		return fmt.Errorf("%s: must be at least %s, not %s", name, minInterval, interval)
	}
	return nil
}

func validateAddress(name, address string) error {
	if address == "0" {
		return nil
	}
	_, port, err := net.SplitHostPort(address)
	if err == nil {
		_, err = strconv.ParseUint(port, 10, 16)
	}
	if err != nil {
		return fmt.Errorf("%s: %q must be 0 or an address such as :8443 or 127.0.0.1:8443", name, address)
	}
	return nil
}

func validateOneOf(name, value string, allowed ...string) error {
	if !slices.Contains(allowed, value) {
		return fmt.Errorf("%s: %q must be one of %s", name, value, strings.Join(allowed, ", "))
	}
	return nil
}
