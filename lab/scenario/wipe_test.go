package scenario

import "testing"

func TestWipeWarningNeedsAllValidators(t *testing.T) {
	for text, warns := range map[string]bool{
		"validators ann ben\nat 9s wipe all":     true,
		"validators ann ben\nat 9s wipe ben ann": true,
		"validators ann ben\nat 9s wipe ann cat": false,
		"validators ann ben\nat 9s kill all":     false,
		"at 9s wipe all":                         false,
	} {
		s := parse(t, "nodes ann ben cat\nuntil 60s\n"+text)
		if got := s.WipeWarning(s.Events[0]); (got != "") != warns {
			t.Errorf("%q: %q", text, got)
		}
	}
}
