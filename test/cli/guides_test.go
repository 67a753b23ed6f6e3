//go:build unix

package cli_test

import (
	"slices"
	"strings"
	"syscall"
	"testing"

	"cairn/chain"
	"cairn/internal/dirlock"
	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/test/testproc"
)

// guides lists the pages whose transcripts one reader can type after the README.
var guides = []struct {
	page   string
	alone  bool // also run in an empty home, because the transcript starts its own nodes
	pauses pauses
}{
	{page: "lab.md", pauses: pauses{"cairn lab down": stopReadmeNodes}},
	{page: "networks.md", pauses: pauses{
		"cairn peers on":   func(r *reader) { r.decideFork(" --node ben") },
		"cairn node reset": leaveDev,
		"export":           func(r *reader) { r.useFreePorts("club") },
		"cairn send kim":   matureReward,
		"unset":            returnToDev,
	}},
	{page: "finality.md", pauses: pauses{
		"cairn lab down":    stopReadmeNodes,
		"cairn network new": leaveDev,
		"export":            func(r *reader) { r.useFreePorts("senate") },
		"cairn send v1":     matureReward,
		"unset":             returnToDev,
	}},

	{page: "wallet.md", alone: true},
	{page: "recovery.md", alone: true},
	{page: "mining.md", alone: true, pauses: pauses{
		"cairn node list":              killHome,
		"cairn node restart --stratum": freePortFor("29423"),
	}},
	{page: "operating.md", alone: true, pauses: pauses{
		"cairn node restart --metrics": freePortFor("9100"),
		"curl":                         func(r *reader) { testenv.Program(r, "curl") },
	}},
	{page: "maintenance.md", pauses: pauses{"cairn node stop dan": typing("cairn node start dan")}},
}

var (
	stopReadmeNodes = typing("cairn node stop --all")
	matureReward    = typing("cairn mine generate 3")
)

// killHome ends the default node without a shutdown.
func killHome(r *reader) {
	dir := r.path(".cairn", "dev")
	pid, isRunning := dirlock.Holder(dir)
	if !isRunning || pid == 0 {
		r.Fatal("home does not run")
	}
	r.must(syscall.Kill(pid, syscall.SIGKILL))
	r.until("home has ended", func() bool { _, held := dirlock.Holder(dir); return !held })
}

// leaveDev drops the typist's copy of dev, which would conflict with a network that the page selects.
func leaveDev(r *reader) { r.unset("CAIRN_NETWORK_FILE") }

func returnToDev(r *reader) { r.env = append(r.env, "CAIRN_NETWORK_FILE="+r.path("ports.json")) }

// Each guide works after the README, and the README after it.
func TestGuidesOnRealNodes(t *testing.T) {
	t.Parallel()
	const slow = "types dozens of commands, and waits for real miners"
	for _, g := range guides {
		steps := transcript(t, page(t, g.page))
		t.Run(g.page+" after the README", func(t *testing.T) {
			r := newReader(newSlowUser(t, slow), g.pauses)
			r.followReadme(t)
			r.follow(skipReadmeStarts(steps))
			r.runBlocks(t, r.env, afterRecipe(t))
		})
		if g.alone {
			t.Run(g.page+" alone", func(t *testing.T) { newReader(newSlowUser(t, slow), g.pauses).follow(steps) })
		}
	}
}

func TestWhoCountsOnRealNodes(t *testing.T) {
	r := newReader(newSlowUser(t, "waits for a real miner"), nil)
	r.followReadme(t)
	r.follow(transcript(t, page(t, "who-counts.md")))
}

// skipReadmeStarts drops the first steps of a guide, which start home and ben "unless they already run".
func skipReadmeStarts(steps []step) []step {
	for slices.Contains([]string{"cairn node start", "cairn node start --mine", "cairn node start ben"}, steps[0].command) {
		steps = steps[1:]
	}
	return steps
}

// freePortFor returns a pause after which the reader types a free port in place of the page's.
func freePortFor(shown string) func(*reader) {
	return func(r *reader) { r.copied = append(r.copied, shown, testproc.FreePort(r)) }
}

// decideFork lets the node that the flags select win against home, as the guides do before they reconnect a node. It
// stops both miners, so that their luck does not matter.
func (r *reader) decideFork(flags string) {
	r.enter("cairn mine stop --node home")
	r.enter("cairn mine stop" + flags)
	r.enter("cairn mine generate 6" + flags) // its payments are then deep enough to rule out their rivals
	for r.work(flags).Cmp(r.work(" --node home")) <= 0 {
		r.enter("cairn mine generate 1" + flags)
	}
	r.enter("cairn mine generate 2" + flags) // home's miner may still deliver a block that it had just found
}

// work returns the total work of the best chain of the node that the flags select.
func (r *reader) work(flags string) chain.Work {
	return testproc.Decode[rpc.ChainInfo](r, r.enter("cairn rpc getblockchaininfo"+flags)).Work
}

// readmeBlocks returns the README's code blocks from the five commands on.
func readmeBlocks(t *testing.T) []string {
	t.Helper()
	_, text, _ := strings.Cut(page(t, "../README.md"), "Then, in any folder:")
	return codeBlocks(t, text, "")
}

// readmeCommands returns the README's commands. Blocks on request save the wait for a mature reward, and most of the
// wait for the payment's depth.
func readmeCommands(t *testing.T) (lines []string) {
	t.Helper()
	for line := range strings.Lines(readmeBlocks(t)[0]) {
		switch line = strings.TrimSpace(line); {
		case strings.HasPrefix(line, "cairn send"):
			lines = append(lines, "cairn mine generate 3", line, "cairn mine generate 1")
		case strings.HasPrefix(line, "cairn watch"):
			lines = append(lines, "cairn mine generate 4", line)
		default:
			lines = append(lines, line)
		}
	}
	return lines
}

// followReadme types the README's commands up to its payment, and leaves the nodes running.
func (r *reader) followReadme(t *testing.T) {
	lines := readmeCommands(t)
	paid := slices.Index(lines, "cairn mine generate 1")
	if paid < 0 {
		t.Fatal("the README has no payment")
	}
	for _, line := range lines[:paid+1] {
		r.enter(line)
	}
}

// afterRecipe returns a script that fails unless a recipe has ended where it began: no node runs, no variable selects
// a node, and the README's commands work.
func afterRecipe(t *testing.T) string {
	t.Helper()
	const unchanged = `test -z "${CAIRN_NETWORK-}${CAIRN_DATA_DIR-}${CAIRN_NODE-}" || { echo 'a variable is still set'; exit 1; }
case $(cairn node list) in *' running '*) cairn node list; echo 'a node still runs'; exit 1; esac
`
	return unchanged + strings.Join(readmeCommands(t), "\n")
}
