// Copyright The Crosswatch Authors
// SPDX-License-Identifier: Apache-2.0

package schedule

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func at(t *testing.T, text string) time.Time {
	t.Helper()
	if text == "" {
		return time.Time{}
	}
	parsed, err := time.Parse("2006-01-02 15:04", text)
	if err != nil {
		t.Fatal(err)
	}
	return parsed.In(time.FixedZone("not UTC", 7*3600))
}

func TestSlots(t *testing.T) {
	for name, tc := range map[string]struct{ schedule, last, now, due, next string }{
		"winter":          {"CRON_TZ=Europe/Berlin 0 5 * * *", "2030-01-01 00:00", "2030-01-01 00:00", "", "2030-01-01 04:00"},
		"summer":          {"TZ=Europe/Berlin 0 5 * * *", "2030-07-01 00:00", "2030-07-01 00:00", "", "2030-07-01 03:00"},
		"no zone":         {"0 5 * * *", "2030-07-01 00:00", "2030-07-01 00:00", "", "2030-07-01 05:00"},
		"exactly due":     {"@hourly", "2030-01-01 00:00", "2030-01-01 01:00", "2030-01-01 01:00", "2030-01-01 02:00"},
		"long outage":     {"* * * * *", "1970-01-01 00:00", "2030-01-01 01:00", "2030-01-01 01:00", "2030-01-01 01:01"},
		"leap day":        {"0 0 29 feb *", "2020-01-01 00:00", "2031-01-01 00:00", "2028-02-29 00:00", "2032-02-29 00:00"},
		"interval":        {"@every 7m", "2030-01-01 00:01", "2030-01-01 00:20", "2030-01-01 00:15", "2030-01-01 00:22"},
		"clock went back": {"@hourly", "2030-01-01 05:00", "2030-01-01 03:30", "", "2030-01-01 06:00"},
	} {
		t.Run(name, func(t *testing.T) {
			s, err := Parse(tc.schedule, at(t, tc.now))
			if err != nil {
				t.Fatal(err)
			}
			if due, next := s.Slots(at(t, tc.last), at(t, tc.now)); !due.Equal(at(t, tc.due)) || !next.Equal(at(t, tc.next)) {
				t.Errorf("got %s and %s, want %q and %q", due, next, tc.due, tc.next)
			}
		})
	}
}

var invalid = []string{
	"", "TZ=UTC", "CRON_TZ=UTC ", "TZ=Nowhere 0 0 * * *", "* * * *", "* * * * * *", "60 * * * *", "*/0 * * * *", ", * * * *",
	"0 0 30 2 *", "@every 0s", "@every -1h", "@reboot",
}

func TestParseRejects(t *testing.T) {
	for _, text := range invalid {
		if _, err := Parse(text, at(t, "2030-01-01 00:00")); err == nil {
			t.Errorf("%q was accepted", text)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, text := range slices.Concat(invalid, []string{"1-9/2,30 */3 ? jan-jun sun", "@every 1h1ms", "@every 2562047h", "@weekly", "TZ=Australia/Lord_Howe 30 2 * * *"}) {
		f.Add(text, uint32(1e8))
	}
	f.Fuzz(func(t *testing.T, text string, elapsed uint32) {
		last := at(t, "2030-01-01 00:00")
		now := last.Add(time.Duration(elapsed) * 100 * time.Millisecond)
		s, err := Parse(text, now)
		if err != nil {
			if message := err.Error(); !strings.HasPrefix(message, "invalid schedule") || len(message) > 2048 {
				t.Fatalf("unclear error: %s", message)
			}
			return
		}
		due, next := s.Slots(last, now)
		if !next.After(now) || !due.IsZero() && (due.After(now) || !due.After(last)) {
			t.Fatalf("got %s and %s at %s", due, next, now)
		}
		if again, _ := s.Slots(due, now); !due.IsZero() && !again.IsZero() {
			t.Fatalf("%s is due after %s", again, due)
		}
	})
}
