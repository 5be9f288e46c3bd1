// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"flag"
	"net"
	"time"

	"k8s.io/utils/clock"

	"github.com/crosswatch-io/crosswatch/cmd/crosswatch/logging"
	"github.com/crosswatch-io/crosswatch/internal/composer/execute"
	"github.com/crosswatch-io/crosswatch/internal/composer/model"
	"github.com/crosswatch-io/crosswatch/internal/engine"
	"github.com/crosswatch-io/crosswatch/internal/engine/breaker"
	"github.com/crosswatch-io/crosswatch/internal/engine/queue"
	"github.com/crosswatch-io/crosswatch/internal/engine/selectioncache"
	"github.com/crosswatch-io/crosswatch/internal/engine/store"
	"github.com/crosswatch-io/crosswatch/internal/flagvalue"
	"github.com/crosswatch-io/crosswatch/internal/function"
	functionrunner "github.com/crosswatch-io/crosswatch/internal/function/runner"
	"github.com/crosswatch-io/crosswatch/internal/history"
	"github.com/crosswatch-io/crosswatch/internal/kube/leader"
	"github.com/crosswatch-io/crosswatch/internal/kube/shard"
	"github.com/crosswatch-io/crosswatch/internal/listen"
	"github.com/crosswatch-io/crosswatch/internal/xr/health"
	"github.com/crosswatch-io/crosswatch/webhooks"
)

// Options configures the operator. NewOptions returns the defaults.
type Options struct {
	// Kubeconfig is the path to a kubeconfig file. The caller of Run loads it.
	Kubeconfig string
	// Namespace holds the operator's Secrets, Lease and function workloads.
	Namespace string
	// CrossplaneNamespace is where Crossplane's Deployment and leader election Lease are checked.
	CrossplaneNamespace string

	// MetricsBindAddress is the address of the metrics server. "0" disables it.
	MetricsBindAddress string
	// MetricsSecure serves metrics over HTTPS to authorized clients, instead of over HTTP to all.
	MetricsSecure bool
	// HealthProbeBindAddress is the address for /healthz and /readyz. "0" disables them.
	HealthProbeBindAddress string
	// PprofBindAddress is the address of the unauthenticated pprof server. "0" disables it.
	PprofBindAddress string
	// WebhookBindAddress is the address of the admission webhook server. "0" disables it.
	WebhookBindAddress string
	// WebhookURL is the external URL of the webhook server. If empty, the API server uses the
	// Services in Namespace.
	WebhookURL string
	// WebhookClientAuth describes the client certificate that the webhook server requires, if any.
	WebhookClientAuth webhooks.ClientAuth
	// WebhookCertificateSecret names an externally managed TLS Secret in Namespace. If empty, the
	// operator issues its own certificate.
	WebhookCertificateSecret string
	// QueryBindAddress is the address of the aggregated query API. "0" disables it.
	QueryBindAddress string
	// QueryAdvertiseHost is the host at which other replicas reach QueryBindAddress.
	QueryAdvertiseHost string
	// PodName is the pod to label when this replica becomes leader. It is empty outside a cluster.
	PodName string
	// Shard selects the XRDs to reconcile and the Lease to hold.
	Shard shard.Name
	// LeaderElect enables leader election.
	LeaderElect bool
	// LeaderElectLeaseDuration is how long an unrenewed Lease stays valid, in whole seconds.
	LeaderElectLeaseDuration time.Duration
	// LeaderElectRenewDeadline is how long the leader retries a renewal before it exits.
	LeaderElectRenewDeadline time.Duration
	// LeaderElectRetryPeriod is the interval between attempts to acquire or renew the Lease.
	LeaderElectRetryPeriod time.Duration

	// SyncInterval is the longest time between two reconciles of an XR.
	SyncInterval time.Duration
	// MaxBurstDelay limits how long a change to an XR waits for the rest of its burst. Zero means no wait.
	MaxBurstDelay time.Duration
	// SweepInterval is how often unused watches are stopped.
	SweepInterval time.Duration
	// StatusInterval is the interval between updates of the counts in DependencyWatchStatuses.
	StatusInterval time.Duration
	// DefaultResponseTTL replaces the TTL of function responses that state none, or the function SDKs' default of 60 s.
	// Zero honors TTLs as returned.
	DefaultResponseTTL time.Duration
	// FunctionCacheBytes limits the size of the function response cache. Zero disables the cache.
	FunctionCacheBytes uint64
	// SelectionCacheBytes limits the cache of converted required resources. Zero disables the cache.
	SelectionCacheBytes uint64
	// MaxDecodedObjectBytes limits the estimated memory of one decoded object. Zero means no limit.
	MaxDecodedObjectBytes int64
	// MaxComposedResources limits the composed resources of one XR. Zero means no limit.
	MaxComposedResources int
	// FunctionMessageLimit is the maximum size of a function request or response, in bytes.
	FunctionMessageLimit int
	// FunctionCallTimeout limits one function call.
	FunctionCallTimeout time.Duration
	// MaxConcurrentReconciles is how many XRs of one kind are reconciled at once. It also sizes the pool of workers that all kinds share.
	MaxConcurrentReconciles int
	// MaxConcurrentApplies is how many composed resources of one XR are applied at once.
	MaxConcurrentApplies int
	// PackageRuntime selects the kinds of installed package that the operator also runs.
	PackageRuntime string
	// AllowDevelopmentFunctions allows plaintext calls to a Function's development target.
	AllowDevelopmentFunctions bool

	// DeletionGracePeriod is how long a composed resource must remain undesired before it is deleted.
	DeletionGracePeriod time.Duration
	// ForbidAdoption prevents XRs from taking over existing objects by name.
	ForbidAdoption bool
	// KeepNamespace creates the admission policy that keeps the namespace after an uninstallation.
	KeepNamespace bool

	// Registry configures how packages are pulled.
	Registry RegistryOptions

	// Packages configures the package manager.
	Packages PackageOptions
	// EnableOperations runs Operations.
	EnableOperations bool
	// EnableRevisionGC deletes the unused CompositionRevisions beyond each history limit.
	EnableRevisionGC bool

	// Inspect is the destination for function requests and responses: file:/path or unix:/path.
	// Empty disables inspection.
	Inspect string
	// HistoryBytes limits the size of the reconcile history. Zero disables it.
	HistoryBytes int

	// LogLevel is the least severe level that is logged: debug, info or error.
	LogLevel string
	// LogFormat is json or console.
	LogFormat string

	// RetryBaseDelay and RetryMaxDelay bound the exponential backoff of a failing XR. These and the
	// following options have no flags.
	RetryBaseDelay, RetryMaxDelay time.Duration
	// FunctionRolloutPeriod is the age of a FunctionRevision at which its first responses expire,
	// if the previous revision may have sent them. Zero disables this.
	FunctionRolloutPeriod time.Duration
	// FailureTolerance is how long errors may persist before a watch is reported as failed, or an
	// unreachable API server makes the operator unready.
	FailureTolerance time.Duration
	// WatchSyncTimeout limits how long a reconcile waits for a new watch. Zero means one second.
	WatchSyncTimeout time.Duration
	// CreationGracePeriod is how long the errors of a new, unready resource leave Healthy Unknown.
	CreationGracePeriod time.Duration
	// Clock is the time source.
	Clock clock.Clock
	// Metrics lets the caller of Run read the operator's metrics. If it is nil, Run creates them.
	Metrics *Metrics
	// WebhookLifetimes are the validity periods of the webhook certificates.
	WebhookLifetimes webhooks.Lifetimes
	// Breaker configures the throttling of XRs that are in an update loop.
	Breaker breaker.Settings
	// DialFunction, if set, replaces DNS and TCP for calls to functions. It receives a host:port.
	DialFunction func(ctx context.Context, address string) (net.Conn, error)
	// ListenWebhooks, if set, replaces TCP for the webhook server.
	ListenWebhooks listen.Func
	// OnEngine, if set, receives each engine before it starts. Tests use it to wait until it is idle.
	OnEngine func(*engine.Engine)
	// DisablePackageManager lets a test supply FunctionRevisions and the client certificate itself.
	DisablePackageManager bool
}

// Values of LogLevel and LogFormat.
const (
	LogLevelDebug = "debug"
	LogLevelInfo  = "info"
	LogLevelError = "error"

	LogFormatJSON    = logging.FormatJSON
	LogFormatConsole = logging.FormatConsole
)

// NewOptions returns the defaults.
func NewOptions() Options {
	election := leader.DefaultTiming()
	return Options{
		Namespace:                "crossplane-system",
		CrossplaneNamespace:      "crossplane-system",
		MetricsBindAddress:       "0",
		KeepNamespace:            true,
		ForbidAdoption:           true,
		MetricsSecure:            true,
		HealthProbeBindAddress:   ":8081",
		PprofBindAddress:         "0",
		WebhookBindAddress:       "0",
		QueryBindAddress:         "0",
		WebhookLifetimes:         webhooks.DefaultLifetimes(),
		Shard:                    shard.Default,
		LeaderElectLeaseDuration: election.LeaseDuration,
		LeaderElectRenewDeadline: election.RenewDeadline,
		LeaderElectRetryPeriod:   election.RetryPeriod,
		CreationGracePeriod:      health.DefaultCreationGracePeriod,
		SyncInterval:             time.Hour,
		MaxBurstDelay:            queue.DefaultMaxBurstDelay,
		SweepInterval:            time.Minute,
		StatusInterval:           30 * time.Second,
		DeletionGracePeriod:      10 * time.Second,
		FunctionCacheBytes:       functionrunner.DefaultBytes,
		SelectionCacheBytes:      selectioncache.DefaultBytes,
		MaxDecodedObjectBytes:    store.DefaultMaxDecodedBytes,
		MaxComposedResources:     model.DefaultMaxResources,
		FunctionMessageLimit:     function.DefaultMessageLimit,
		MaxConcurrentReconciles:  32,
		MaxConcurrentApplies:     execute.DefaultConcurrentApplies,
		PackageRuntime:           packageRuntimeDeployment,
		Registry:                 defaultRegistryOptions(),
		Packages:                 PackageOptions{DefaultActivations: "*"},
		EnableOperations:         true,
		HistoryBytes:             history.DefaultBytes,
		LogLevel:                 LogLevelInfo,
		LogFormat:                LogFormatJSON,
		RetryBaseDelay:           time.Second,
		RetryMaxDelay:            time.Minute,
		FunctionCallTimeout:      function.DefaultCallTimeout,
		FunctionRolloutPeriod:    functionrunner.DefaultRolloutPeriod,
		FailureTolerance:         engine.DefaultFailureTolerance,
		Clock:                    clock.RealClock{},
		Breaker:                  breaker.DefaultSettings(),
	}
}

// AddFlags registers the flags, using the current values of o as defaults.
func (o *Options) AddFlags(fs *flag.FlagSet) {
	fs.StringVar(&o.Kubeconfig, "kubeconfig", o.Kubeconfig,
		"Path to a kubeconfig file. Defaults to $KUBECONFIG, ~/.kube/config or the in-cluster configuration.")
	fs.StringVar(&o.Namespace, "namespace", o.Namespace,
		"Namespace for the operator's Secrets, Lease and function workloads.")
	fs.StringVar(&o.CrossplaneNamespace, "crossplane-namespace", o.CrossplaneNamespace,
		"Namespace of Crossplane's Deployment and leader election Lease. The operator does not start while Crossplane runs there.")
	fs.StringVar(&o.HealthProbeBindAddress, "health-probe-bind-address", o.HealthProbeBindAddress,
		"Address that serves /healthz and /readyz. Set to 0 to disable them.")
	fs.StringVar(&o.PprofBindAddress, "pprof-bind-address", o.PprofBindAddress,
		"Address the unauthenticated pprof server listens on. Set to 0 to disable it.")
	fs.StringVar(&o.WebhookBindAddress, "webhook-bind-address", o.WebhookBindAddress,
		"Address the admission webhook server listens on. Set to 0 to disable webhooks.")
	fs.StringVar(&o.WebhookURL, "webhook-url", o.WebhookURL,
		"URL the API server uses to call the webhooks, such as https://localhost:9443. Defaults to the Services in the operator's namespace.")
	fs.StringVar(&o.WebhookClientAuth.CAFile, "webhook-client-ca-file", o.WebhookClientAuth.CAFile,
		"PEM file with the CA of the API server's client certificate. If set, the webhook server rejects other clients.")
	fs.StringVar(&o.WebhookClientAuth.Name, "webhook-client-name", o.WebhookClientAuth.Name,
		"Common name that the API server's client certificate must have. If unset, any certificate of the CA is accepted.")
	fs.StringVar(&o.WebhookCertificateSecret, "webhook-certificate-secret", o.WebhookCertificateSecret,
		"Externally managed Secret with the webhooks' tls.crt, tls.key and ca.crt. If unset, the operator issues its own certificate.")
	fs.StringVar(&o.PodName, "pod-name", o.PodName,
		"Name of this replica's pod. If set, the leader labels its pod crosswatch.io/leader=true.")
	fs.BoolVar(&o.LeaderElect, "leader-elect", o.LeaderElect,
		"Enable leader election. Required when running more than one replica.")
	fs.DurationVar(&o.LeaderElectLeaseDuration, "leader-elect-lease-duration", o.LeaderElectLeaseDuration,
		"How long standby replicas wait before taking over an unrenewed Lease, in whole seconds.")
	fs.DurationVar(&o.LeaderElectRenewDeadline, "leader-elect-renew-deadline", o.LeaderElectRenewDeadline,
		"How long the leader retries renewing its Lease before it exits. Must be less than the lease duration.")
	fs.DurationVar(&o.LeaderElectRetryPeriod, "leader-elect-retry-period", o.LeaderElectRetryPeriod,
		"Interval between attempts to acquire or renew the Lease.")
	fs.DurationVar(&o.SyncInterval, "sync-interval", o.SyncInterval,
		"Every XR is reconciled at least once per interval, even if nothing changed.")
	fs.DurationVar(&o.MaxBurstDelay, "max-burst-delay", o.MaxBurstDelay,
		"Maximum time that the writes to a new, unready managed resource wait to share one reconcile of an XR. Set to 0 to reconcile without waiting.")
	fs.DurationVar(&o.SweepInterval, "sweep-interval", o.SweepInterval,
		"How often unused watches are stopped.")
	fs.DurationVar(&o.StatusInterval, "status-interval", o.StatusInterval,
		"Interval between updates of the counts in DependencyWatchStatuses.")
	fs.DurationVar(&o.DefaultResponseTTL, "default-response-ttl", o.DefaultResponseTTL,
		"TTL for function responses that have none or the SDKs' default of 60s. Set it only if functions depend solely on their request. 0 honors TTLs as returned.")
	o.addLimitFlags(fs)
	fs.StringVar(&o.PackageRuntime, "package-runtime", o.PackageRuntime,
		"Deployment runs installed packages. External leaves that to another controller. Can be set by kind: Provider=External;Function=Deployment.")
	fs.BoolVar(&o.AllowDevelopmentFunctions, "allow-development-functions", o.AllowDevelopmentFunctions,
		"Allow plaintext calls to the address in a Function's development annotations. Do not use on shared clusters.")
	o.addSafeguardFlags(fs)
	o.addQueryFlags(fs)
	o.addShardFlags(fs)
	o.Registry.addFlags(fs)
	o.Packages.addFlags(fs)
	fs.BoolVar(&o.EnableOperations, "enable-operations", o.EnableOperations,
		"Run Operations, CronOperations and WatchOperations.")
	o.addDiagnosticFlags(fs)
}

func (o *Options) addLimitFlags(fs *flag.FlagSet) {
	fs.Var(flagvalue.NewSize(&o.FunctionCacheBytes), "function-cache-bytes",
		"Maximum size of the function response cache, in bytes. Set to 0 to disable caching.")
	fs.Var(flagvalue.NewSize(&o.SelectionCacheBytes), "selection-cache-bytes",
		"Maximum size of the cache of converted required resources, in bytes. Set to 0 to disable it.")
	fs.Var(flagvalue.NewSize(&o.MaxDecodedObjectBytes), "max-decoded-object-bytes",
		"Maximum estimated memory of one decoded XR, claim or other watched object, in bytes. One reconcile may read eight times as much. Set to 0 for no limit.")
	fs.IntVar(&o.MaxComposedResources, "max-composed-resources", o.MaxComposedResources,
		"Maximum number of composed resources that one XR can reference. Set to 0 for no limit.")
	fs.Var(flagvalue.NewSize(&o.FunctionMessageLimit), "function-message-limit",
		"Maximum size of a function request or response, in bytes. Functions also enforce their own limits.")
	fs.DurationVar(&o.FunctionCallTimeout, "function-call-timeout", o.FunctionCallTimeout,
		"Time limit for one function call. A whole pipeline may take five times as long, and at least five minutes.")
	fs.IntVar(&o.MaxConcurrentReconciles, "max-concurrent-reconciles", o.MaxConcurrentReconciles,
		"Maximum number of concurrent reconciles per XR kind. Each kind has one worker for each priority, and borrows the others from a pool "+
			"of twice this size. A change waits only for reconciles that have started, but slow ones can hold the pool. "+
			"Running periodic reconciles do not count when a change needs a worker.")
	fs.IntVar(&o.MaxConcurrentApplies, "max-concurrent-applies", o.MaxConcurrentApplies,
		"Maximum number of composed resources of one XR that are applied concurrently.")
}

func (o *Options) addDiagnosticFlags(fs *flag.FlagSet) {
	fs.StringVar(&o.MetricsBindAddress, "metrics-bind-address", o.MetricsBindAddress,
		"Address the metrics server listens on. Set to 0 to disable it.")
	fs.BoolVar(&o.MetricsSecure, "metrics-secure", o.MetricsSecure,
		"Serve metrics over HTTPS to clients with permission to get /metrics. If false, serve them over HTTP to any client, as Crossplane does.")
	fs.Var(flagvalue.NewSize(&o.HistoryBytes), "history-bytes",
		"Maximum size of the reconcile history that the query API serves, in bytes. Set to 0 to disable it.")
	fs.StringVar(&o.Inspect, "inspect", o.Inspect,
		"Write redacted function requests and responses as JSON lines to file:/path or unix:/path.")
	fs.StringVar(&o.LogLevel, "log-level", o.LogLevel,
		"Minimum log level: debug, info or error.")
	fs.StringVar(&o.LogFormat, "log-format", o.LogFormat,
		"Log format: json or console.")
}

func (o *Options) addSafeguardFlags(fs *flag.FlagSet) {
	fs.BoolVar(&o.EnableRevisionGC, "enable-composition-revision-gc", o.EnableRevisionGC,
		"Delete the unused CompositionRevisions beyond each Composition's unusedRevisionHistoryLimit.")
	fs.DurationVar(&o.DeletionGracePeriod, "deletion-grace-period", o.DeletionGracePeriod,
		"How long a composed resource must remain undesired before it is deleted. Compositions can override it.")
	fs.BoolVar(&o.KeepNamespace, "keep-namespace", o.KeepNamespace,
		"Create an admission policy that denies the deletion of the namespace, also after the operator is uninstalled.")
	fs.BoolVar(&o.ForbidAdoption, "forbid-adoption", o.ForbidAdoption,
		"Stop an XR instead of adopting an existing object that has the name of a desired resource and is not labeled with the XR's UID.")
}
