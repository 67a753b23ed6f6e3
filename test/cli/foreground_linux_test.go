package cli_test

import (
	"strings"
	"testing"

	"cairn/test/testproc"
)

// The flags of the tests' first start, and those that the node then remembers.
const (
	minerFlags      = "--hashrate 1 --listen 0 --mine"
	rememberedFlags = minerFlags + " --name home --peer all --rpc 0"
)

// newMinerOnDev returns a user whose default node has been started in the background.
func newMinerOnDev(t *testing.T) *user {
	u := newSlowUser(t, "starts a node several times")
	t.Cleanup(func() { u.run("node", "stop", "--all") })
	u.run(strings.Fields("node start --rpc 0 " + minerFlags)...)
	return u
}

// typeLine runs a line in a new terminal, whose shell has job control.
func (u *user) typeLine(line string) (*terminal, *testproc.Process) {
	u.Helper()
	return u.terminal(u.shell(strings.Replace(line, "cairn", `"$cairn"`, 1)))
}

// The node is running, so an attempt to start it fails, and takes none of the usual ports.
func TestNodeWithoutSettingsPrintsHelpOnlyForAUser(t *testing.T) {
	u := newMinerOnDev(t)
	const help, attempt = "give its flags:\r\n  cairn node " + rememberedFlags + "\r\n", "holds the data folder"
	for line, want := range map[string]string{
		"cairn node":                    help,
		"cairn node 2>/dev/null":        help,
		"cairn node </dev/null":         attempt,
		"cairn node & wait $!":          attempt,
		"CAIRN_NETWORK=dev cairn node":  attempt,
		"cairn node --listen 0 --rpc 0": attempt,
	} {
		term, p := u.typeLine(line)
		term.sees(want, 1)
		expectExit(t, p, exitFailure)
	}
}

func TestForegroundNodeAsksBeforeItForgetsFlags(t *testing.T) {
	u := newMinerOnDev(t)
	u.run("node", "stop")
	const fewer, question = "cairn node --listen 0 --rpc 0", "Run it without them? [y/N]"
	term, p := u.typeLine(fewer)
	term.sees("--hashrate 1 --mine --name home --peer all", 1)
	term.sees(question, 1)
	term.press("\n")
	term.sees("nothing has changed", 1)
	expectExit(t, p, exitFailure)
	expectText(t, u.run("node", "start"), "mining")
	u.run("node", "stop")

	runAndStop := func(line, answer, want string) {
		t.Helper()
		term, p := u.typeLine(line)
		if answer != "" {
			term.sees(question, 1)
			term.press(answer)
		}
		term.sees("Next, in another terminal", 1)
		term.sees(want, 1)
		u.run("node", "stop")
		expectExit(t, p, exitOK)
	}
	const warning = "this run replaces the remembered flags"
	runAndStop("cairn node "+rememberedFlags, "", "mining")
	runAndStop(fewer, "", warning) // the last run was in the foreground too
	for line, answer := range map[string]string{fewer: "y\n", fewer + " </dev/null": "", fewer + " & wait $!": "", fewer + " 2>&1 | cat": ""} {
		u.run(strings.Fields("node start " + rememberedFlags)...)
		u.run("node", "stop")
		runAndStop(line, answer, warning)
	}
}
