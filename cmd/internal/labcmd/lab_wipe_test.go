package labcmd

import (
	"strings"
	"testing"

	"cairn/cmd/internal/cmdutil"
	"cairn/lab"
)

func TestWarnOfWipeNeedsAllValidators(t *testing.T) {
	l := &lab.Lab{Scenario: "nodes 4\nvalidators all\nuntil 60s\n"}
	for event, warns := range map[string]bool{"wipe all": true, "wipe node1": false, "wipe nobody": false} {
		var out strings.Builder
		warnOfWipe(&cmdutil.Env{Err: &out}, l, event)
		if strings.HasPrefix(out.String(), "warning: this deletes the chains of all validators") != warns {
			t.Errorf("%s: %q", event, out.String())
		}
	}
}
