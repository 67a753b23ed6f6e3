package nodecmd

import (
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
)

func TestStartRefusesValueOfSwitchAsNewName(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	nodesOfUser(t, "dev/true")
	const later = "no-such.toml" // a line that passes the check fails for this file, so that no node starts
	for line, want := range map[string]string{
		"start --mine false":         "write --mine=false",
		"start --mine False --force": "write --mine=false",
		"start --mine --force false": "write --force=false",
		"restart --mine false":       "write --mine=false",
		"start false --mine":         later,
		"start --mine=true false":    later,
		"start --mine -- false":      later,
		"start --threads 1 false":    later,
		"start --mine ben":           later,
		"start --mine true":          later, // this node exists
	} {
		run(strings.Fields("--config "+later+" node "+line)...).Expect(t, cmdutil.ExitFailure, want)
	}
}
