package cmdutil

import (
	"slices"
	"testing"

	"github.com/spf13/cobra"
)

// `cairn lab up 5 --detach` passes its flags on to another process, which reads the settings again.
func TestArgumentForOverridesSettingLikeTypedFlag(t *testing.T) {
	cmd := &cobra.Command{Use: "up"}
	cmd.Flags().Int("nodes", 3, "")
	if err := set(cmd.Flags().Lookup("nodes"), 4, FromFile); err != nil {
		t.Fatal(err)
	}
	env := NewEnv(cmd)
	err := env.ArgumentFor("nodes", []string{"5"})
	if got := env.CommandLineFlags(); err != nil || !slices.Equal(got, []string{"--nodes=5"}) || env.Origin("nodes") != FromCommandLine {
		t.Errorf("passes on %q from the %s: %v", got, env.Origin("nodes"), err)
	}
}
