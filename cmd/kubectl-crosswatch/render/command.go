// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package render implements the render commands. Their arguments, flags and output are those of
// Crossplane's CLI.
package render

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/crosswatch-io/crosswatch/cmd/kubectl-crosswatch/cli"
	"github.com/crosswatch-io/crosswatch/internal/plugin/offline"
)

type options struct {
	*cli.Options

	// Paths of input files.
	observed, watched, xrd, schemas, credentials string
	required                                     []string

	// KEY=VALUE pairs.
	contextFiles, contextValues, annotations []string

	includeFull, includeResults, includeContext bool

	network string
	timeout time.Duration
}

// NewCommands returns "render", and the groups that contain "composition render" and
// "operation render". The group "alpha" has their names in Crossplane 2.0.
func NewCommands(o *cli.Options) []*cobra.Command {
	composition := &cobra.Command{Use: "composition", Short: "Work with Compositions", Hidden: true}
	composition.AddCommand(NewCompositeCommand(o))
	operation := &cobra.Command{Use: "operation", Short: "Render Operations without a cluster"}
	operation.AddCommand(newOperationCommand(o))
	alpha, alphaRender := &cobra.Command{Use: "alpha", Hidden: true}, &cobra.Command{Use: "render"}
	alpha.AddCommand(alphaRender)
	alphaRender.AddCommand(renamed(NewCompositeCommand(o), "xr"), renamed(newOperationCommand(o), "op"))
	for _, group := range []*cobra.Command{composition, operation, alpha, alphaRender} {
		// By default, cobra reports success for an unknown subcommand.
		group.Args, group.RunE = cobra.NoArgs, func(cmd *cobra.Command, _ []string) error { return cmd.Help() }
	}
	return []*cobra.Command{NewCompositeCommand(o), composition, operation, alpha}
}

func renamed(cmd *cobra.Command, name string) *cobra.Command {
	cmd.Use = name + strings.TrimPrefix(cmd.Use, cmd.Name())
	return cmd
}

// NewCompositeCommand returns the command that renders an XR.
func NewCompositeCommand(shared *cli.Options) *cobra.Command {
	o := &options{Options: shared}
	cmd := &cobra.Command{
		Use:   "render XR COMPOSITION FUNCTIONS",
		Short: "Print the resources that an XR composes, without a cluster",
		Long: `Run one reconcile of an XR, and print the XR and the resources that the operator would apply.
Each path is a YAML file, a directory, or - for standard input. Functions run in Docker unless they
have the annotation render.crossplane.io/runtime: Development.`,
		Example: `  kubectl crosswatch render xr.yaml composition.yaml functions.yaml --xrd xrd.yaml

  # Call a function that is listening on localhost:9443.
  kubectl crosswatch render xr.yaml composition.yaml functions.yaml -a render.crossplane.io/runtime=Development

  # Render an Operation, a CronOperation or a WatchOperation.
  kubectl crosswatch render operation.yaml functions.yaml`,
		Args: cobra.MatchAll(expectArgs(2, 3), o.checkStandardInput),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 2 && !o.isSelfContained(args[1]) {
				return o.runOperation(cmd, args)
			}
			if o.watched != "" {
				return cli.UsageError(cmd, errors.New("--watched-resource applies only to Operations"))
			}
			composite, err := o.loadComposite(args[0], args[1])
			if err != nil {
				return err
			}
			return o.runWith(cmd, composite, args[2:])
		},
	}
	flags := cmd.Flags()
	flags.StringVarP(&o.observed, "observed-resources", "o", "", "File or directory of composed resources that already exist.")
	flags.StringVar(&o.xrd, "xrd", "", "File with the XRD, which defaults the XR and determines whether it is LegacyCluster.")
	flags.BoolVarP(&o.includeFull, "include-full-xr", "x", false, "Also print the XR's own metadata and spec.")
	o.addSharedFlags(flags)
	return cmd
}

func newOperationCommand(shared *cli.Options) *cobra.Command {
	o := &options{Options: shared}
	cmd := &cobra.Command{
		Use:   "render OPERATION FUNCTIONS",
		Short: "Print the resources that an Operation applies, without a cluster",
		Long: `Run the pipeline of an Operation, a CronOperation or a WatchOperation once, and print the result.
No resource is applied, but the functions' own side effects do occur.`,
		Example: "  kubectl crosswatch operation render watchoperation.yaml functions.yaml -w secret.yaml",
		Args:    cobra.MatchAll(expectArgs(1, 2), o.checkStandardInput),
		RunE:    o.runOperation,
	}
	flags := cmd.Flags()
	flags.BoolVarP(&o.includeFull, "include-full-operation", "o", false, "Also print the Operation's own metadata and spec.")
	o.addSharedFlags(flags)
	return cmd
}

func (o *options) addSharedFlags(flags *pflag.FlagSet) {
	flags.StringSliceVarP(&o.required, "required-resources", "e", nil, "File or directory of objects that requirements select from. Repeatable.")
	flags.StringVarP(&o.schemas, "required-schemas", "s", "", "Directory of OpenAPI v3 JSON documents that schema requirements select from.")
	flags.StringVarP(&o.watched, "watched-resource", "w", "", "File with the object that triggers a WatchOperation.")
	flags.StringVar(&o.credentials, "function-credentials", "", "File or directory of the Secrets that steps reference as credentials.")
	flags.StringArrayVar(&o.contextFiles, "context-files", nil, "`KEY=FILE` with JSON or YAML for the first step's context. Repeatable.")
	flags.StringArrayVar(&o.contextValues, "context-values", nil, "`KEY=VALUE` in JSON or YAML, which overrides --context-files. Repeatable.")
	flags.StringArrayVarP(&o.annotations, "function-annotations", "a", nil, "`KEY=VALUE` annotation to set on every Function. Repeatable.")
	flags.BoolVarP(&o.includeResults, "include-function-results", "r", false, "Also print the functions' results.")
	flags.BoolVarP(&o.includeContext, "include-context", "c", false, "Also print the context that the last step returned.")
	flags.StringVar(&o.network, "crossplane-docker-network", "", "Docker network for the Functions that do not specify one.")
	flags.DurationVar(&o.timeout, "timeout", time.Minute, "Time limit for starting and running the functions.")

	flags.VarPF(flags.Lookup("required-resources").Value, "extra-resources", "", "Former name of --required-resources.").Hidden = true
	for name, shorthand := range map[string]string{
		"crossplane-version": "", "crossplane-image": "", "crossplane-binary": "", "project-file": "f", "cache-dir": "", "max-concurrency": "",
	} {
		flags.StringP(name, shorthand, "", "Ignored, because the plugin contains the engine and builds no project.")
		flags.Lookup(name).Hidden = true
	}
}

// checkStandardInput rejects a second read of standard input, which would silently be empty.
func (o *options) checkStandardInput(cmd *cobra.Command, args []string) error {
	paths := slices.Concat(args, o.required, []string{o.observed, o.watched, o.xrd, o.credentials})
	if i := slices.Index(paths, "-"); i >= 0 && slices.Contains(paths[i+1:], "-") {
		return cli.UsageError(cmd, errors.New("only one path can be - (standard input)"))
	}
	return nil
}

func (o *options) runOperation(cmd *cobra.Command, args []string) error {
	if o.observed != "" || o.xrd != "" {
		return argumentsError(cmd)
	}
	operation, err := o.loadOperation(args[0])
	if errors.Is(err, offline.ErrNotOperation) {
		return errors.Join(err, argumentsError(cmd))
	}
	if err != nil {
		return err
	}
	return o.runWith(cmd, operation, args[1:])
}

// runWith renders the subject. rest holds the argument FUNCTIONS, unless it was omitted.
func (o *options) runWith(cmd *cobra.Command, subject renderer, rest []string) error {
	if len(rest) > 0 {
		return o.run(cmd.Context(), subject, rest[0])
	}
	if needsFunctions(subject.Steps()) {
		return argumentsError(cmd)
	}
	return o.run(cmd.Context(), subject, "")
}

func expectArgs(counts ...int) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if !slices.Contains(counts, len(args)) {
			return argumentsError(cmd)
		}
		return nil
	}
}

func argumentsError(cmd *cobra.Command) error {
	_, expected, _ := strings.Cut(cmd.Use, " ")
	return cli.UsageError(cmd, fmt.Errorf("expected the arguments %s (functions are not read from crossplane-project.yaml)", expected))
}
