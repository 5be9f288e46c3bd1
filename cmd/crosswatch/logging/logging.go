// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

// Package logging builds the logger of the operator and the RBAC manager.
package logging

import (
	"os"

	"github.com/go-logr/logr"
	"github.com/go-logr/zapr"
	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
)

// Log formats.
const (
	FormatJSON    = "json"
	FormatConsole = "console"
)

// New returns a logger that writes to stderr. It lowers the libraries' routine entries to debug level.
func New(level zapcore.Level, format string) logr.Logger {
	core := zapcore.NewCore(newEncoder(format), zapcore.Lock(os.Stderr), level)
	return zapr.NewLogger(zap.New(lifecycleCore{core}))
}

func newEncoder(format string) zapcore.Encoder {
	config := zap.NewProductionEncoderConfig()
	config.EncodeTime = zapcore.RFC3339NanoTimeEncoder
	if format == FormatConsole {
		config.EncodeLevel = zapcore.CapitalLevelEncoder
		return zapcore.NewConsoleEncoder(config)
	}
	return zapcore.NewJSONEncoder(config)
}
