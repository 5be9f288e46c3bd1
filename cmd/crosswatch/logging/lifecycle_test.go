// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package logging

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/go-logr/zapr"
	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
)

func TestLoggerLowersOnlyRoutineErrors(t *testing.T) {
	const stopping = "error received after stop sequence was engaged"
	for _, tc := range []struct {
		message string
		err     error
		want    string
	}{
		{stopping, errors.New("leader election lost"), "debug"},
		{stopping, errors.New("address already in use"), "error"},
		{"Reconciler error", fmt.Errorf("cannot patch: %w", context.Canceled), "debug"},
		{"Reconciler error", context.DeadlineExceeded, "error"},
		{"Failed to update lease", context.DeadlineExceeded, "error"},
		{"List or watch failed", context.Canceled, "error"},
	} {
		var out strings.Builder
		core := zapcore.NewCore(newEncoder(FormatJSON), zapcore.AddSync(&out), zapcore.DebugLevel)
		zapr.NewLogger(zap.New(lifecycleCore{core})).WithValues("controller", "test").Error(tc.err, tc.message)
		if !strings.Contains(out.String(), `"level":"`+tc.want) {
			t.Errorf("%s: %v: got %q, want level %s", tc.message, tc.err, out.String(), tc.want)
		}
	}
}
