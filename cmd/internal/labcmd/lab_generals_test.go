package labcmd

import (
	"strconv"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
)

// With oral messages and with finality, more than two thirds of the generals must be loyal. Signed messages do not need
// that, and proof of work needs depth.
func TestLabGeneralsShowsByzantineFaultThresholds(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	for _, c := range []struct {
		generals, traitors int
		oral               bool
		risk, safe         string
	}{
		{3, 1, false, "24 %", "from 47 deep"},
		{4, 1, true, "6.9 %", "from 20 deep"},
		{6, 2, false, "24 %", "from 47 deep"},
		{7, 2, true, "13 %", "from 27 deep"},
		{4, 2, false, "undone eventually", "FAILS"},
	} {
		args := []string{"lab", "generals", "--generals", strconv.Itoa(c.generals), "--traitors", strconv.Itoa(c.traitors), "--races", "0"}
		cmdtest.Run(t, args...).Expect(t, cmdutil.ExitOK,
			"counts the loyal lieutenants", "oral messages", "signed messages", "proof of work", c.risk, c.safe)
		got := cmdtest.Decode[generalsResult](t, cmdtest.Run(t, append(args, "--json")...))
		if got.Oral.Holds != c.oral || !got.Signed.Holds || got.Votes.Holds != c.oral {
			t.Errorf("%d generals, %d traitors: %+v", c.generals, c.traitors, got)
		}
	}
	got := cmdtest.Decode[generalsResult](t, cmdtest.Run(t, "lab", "generals", "--generals", "3", "--races", "200", "--json"))
	if got.Work.Races != 200 || got.Work.Wins < 20 || got.Work.Wins > 80 {
		t.Errorf("simulated nodes: %+v", got.Work)
	}
	for _, wrong := range []string{"0", "3", "one"} {
		cmdtest.Run(t, "lab", "generals", "--traitors", wrong).Expect(t, cmdutil.ExitUsage)
	}
}
