// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package function

import (
	"errors"
	"fmt"
	"math/bits"
	"regexp"
	"strconv"

	"google.golang.org/grpc/codes"

	"github.com/crosswatch-io/crosswatch/internal/function/pipeline"
)

// sdkMessageLimit is the largest request, in bytes, that a server built with the
// function SDKs accepts unless its author raised that.
const sdkMessageLimit = 4 << 20

const (
	kibibyte = 1 << 10
	mebibyte = 1 << 20
)

// sizeLimitError matches the error of a Go gRPC server for an oversized request.
var sizeLimitError = regexp.MustCompile(`larger than max \(\d+ vs\. (\d+)\)`)

// explainSize adds the request's largest part to a size limit error. The size is rounded to keep
// the message stable.
func explainSize(err error, req *pipeline.Request) error {
	var failed *CallError
	if !errors.As(err, &failed) || failed.Code != codes.ResourceExhausted {
		return err
	}
	explained := *failed
	rejected := sizeLimitError.FindStringSubmatch(failed.Cause)
	switch {
	case rejected != nil:
		explained.Cause = fmt.Sprintf("the function accepts requests of at most %s; the function's author can raise this limit",
			bytesOf(rejected[1]))
	case req.Size() <= sdkMessageLimit:
		return err
	}
	most := req.LargestPart()
	explained.Cause += fmt.Sprintf("; the request exceeds %s, and its largest part is %s: reduce its size", powerOfTwo(req.Size()), most)
	return &explained
}

// powerOfTwo formats a size, rounded down to a power of two.
func powerOfTwo(n int) string {
	return formatSize(1 << (bits.Len(uint(n)) - 1))
}

func bytesOf(number string) string {
	n, err := strconv.Atoi(number)
	if err != nil {
		return number + " bytes"
	}
	return formatSize(n)
}

// formatSize rounds up to whole KiB or MiB.
func formatSize(n int) string {
	if n < mebibyte {
		return fmt.Sprintf("%d KiB", (n+kibibyte-1)/kibibyte)
	}
	return fmt.Sprintf("%d MiB", (n+mebibyte-1)/mebibyte)
}
