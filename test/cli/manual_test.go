//go:build unix

package cli_test

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
	"cairn/wallet"
)

// page reads a page of the docs.
func page(t *testing.T, name string) string {
	t.Helper()
	return testfile.Text(t, filepath.Join("..", "..", "docs", name))
}

// codeBlocks returns a page's code blocks in one language, in order.
func codeBlocks(t *testing.T, text, language string) (blocks []string) {
	t.Helper()
	for _, m := range regexp.MustCompile("(?ms)^```"+language+"\n(.*?)^```$").FindAllStringSubmatch(text, -1) {
		blocks = append(blocks, m[1])
	}
	if len(blocks) == 0 {
		t.Fatalf("the page has no block of %s", language)
	}
	return blocks
}

// TestProtocolDocExampleMatchesTransactionEncoding builds the payment whose bytes the page explains.
func TestProtocolDocExampleMatchesTransactionEncoding(t *testing.T) {
	p := chain.Regtest()
	coin := p.GenesisCoins().Created[0]
	tx := &chain.Tx{
		Inputs:  []chain.Input{{Prev: coin.OutPoint, Value: coin.Value, Owner: coin.Owner}},
		Outputs: []chain.Output{{Value: 12 * chain.CRN, To: chain.Prefunded()[1]}, {Value: 9987*chain.CRN + 99_999_000, To: coin.Owner}},
		Memo:    []byte("stones"),
	}
	keys, err := wallet.Derive(wallet.PrefundedMnemonic, p.Name)
	if err != nil {
		t.Fatal(err)
	}
	if err := keys.Sign(tx, p.GenesisID()); err != nil {
		t.Fatal(err)
	}
	if _, err := chain.CheckTx(p, tx); err != nil {
		t.Fatal(err)
	}
	text, shown := page(t, "protocol.md"), ""
	for line := range strings.Lines(codeBlocks(t, text, "bytes")[0]) {
		shown += strings.Fields(line)[0]
	}
	if want := hex.EncodeToString(tx.Bytes()); shown != want {
		t.Errorf("the payment is\n%s, the page shows\n%s", want, shown)
	}
	signed, genesis := tx.SigHash(p.GenesisID()), p.GenesisID()
	for what, want := range map[string]string{
		"genesis id": genesis.String(), "genesis id as hashed": hex.EncodeToString(genesis[:]),
		"txid": tx.ID().String(), "owner's address": chain.Main().FormatAddress(coin.Owner),
		"signed digest": hex.EncodeToString(signed[:]), "size": fmt.Sprintf("%d bytes", tx.Size()),
	} {
		if !strings.Contains(text, want) {
			t.Errorf("the page does not show the %s %s", what, want)
		}
	}
}

// stopJobsAtExit makes a script stop its background jobs when it ends. kill fails if they have all ended already.
const stopJobsAtExit = "trap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT"

// runBlocks runs code blocks as one script, with the program in PATH and a separate home directory.
func (u *user) runBlocks(t *testing.T, env []string, blocks ...string) string {
	t.Helper()
	script := strings.Join(blocks, "\n")
	testenv.Program(t, "bash")
	for _, tool := range []string{"curl", "awk", "python3"} {
		if strings.Contains(script, tool+" ") {
			testenv.Program(t, tool)
		}
	}
	c := testproc.Command(t.Context(), u.home, "bash", "-euo", "pipefail", "-c", script)
	c.Dir = t.TempDir()
	c.Env = append(c.Env, "PATH="+filepath.Dir(u.program)+":"+os.Getenv("PATH"))
	c.Env = append(c.Env, env...)
	out, err := c.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return string(out)
}

// TestGlossaryExampleCommandsSucceed runs the commands in the page's table in order. It skips scenarios, which start
// their own nodes and have their own tests, and watch, which runs until Ctrl-C.
func TestGlossaryExampleCommandsSucceed(t *testing.T) {
	u := newSlowUser(t, "waits for the blocks of a real lab")
	script := []string{"trap 'cairn lab down || true' EXIT", "cairn lab up --detach"}
	elsewhere := regexp.MustCompile(`^cairn (lab run|sim|watch)\b`)
	for _, cell := range regexp.MustCompile("`(cairn [^`]+)`").FindAllStringSubmatch(strings.SplitN(page(t, "terms.md"), "\n|---", 2)[1], -1) {
		typed := strings.NewReplacer("TXID", "$TXID", "TERM", "partition").Replace(cell[1])
		switch {
		case elsewhere.MatchString(typed):
			continue
		case strings.HasPrefix(typed, "cairn lab send "):
			typed = "TXID=$(" + typed + " --quiet)"
		}
		script = append(script, typed)
	}
	out := u.runBlocks(t, nil, script...)
	expectText(t, out, " 3 nodes, as asked, after", "node2: clock 40s ahead\nnode3: spamming\n", "of work in total")
}

func TestGlossaryShowsGenerals(t *testing.T) {
	newReader(newSlowUser(t, "simulates hundreds of races"), nil).follow(transcript(t, page(t, "terms.md")))
}

func TestMarkingGuideShowsMarks(t *testing.T) {
	r := newReader(newSlowUser(t, "repeats a student's attacks"), nil)
	r.must(os.Mkdir(r.path("submissions"), 0o700))
	testfile.Write(t, r.path("submissions", "ada.txt"), testfile.Text(t, "testdata", "lesson.txt"))
	r.follow(transcript(t, page(t, "marking.md")))
}

// regtestOnFreePorts keeps a regtest node away from the ports of other tests.
var regtestOnFreePorts = []string{"CAIRN_NODE_RPC=127.0.0.1:0", "CAIRN_NODE_LISTEN=/ip4/127.0.0.1/tcp/0"}

// TestProgrammingGuideOnRealNode saves the page's two programs, and types its transcript.
func TestProgrammingGuideOnRealNode(t *testing.T) {
	r := newReader(newSlowUser(t, "starts two nodes, and runs Python"), nil)
	for _, tool := range []string{"bash", "curl", "python3"} {
		testenv.Program(t, tool)
	}
	leaveDev(r)
	r.env = append(r.env, regtestOnFreePorts...)
	text := page(t, "program.md")
	testfile.Write(t, r.path("watch.py"), codeBlocks(t, text, "python")[0])
	testfile.Write(t, r.path("deposit-test.sh"), codeBlocks(t, text, "bash")[0])
	r.follow(transcript(t, text))
	returnToDev(r)
	r.runBlocks(t, r.env, afterRecipe(t))
}

// A run without an address, as in a terminal that lacks the variable, must not move the cursor.
func TestProgrammingGuideWatcherKeepsDepositsIfAddressIsMissing(t *testing.T) {
	u := newSlowUser(t, "starts a node, and runs Python")
	watcher := filepath.Join(t.TempDir(), "watch.py")
	testfile.Write(t, watcher, codeBlocks(t, page(t, "program.md"), "python")[0])
	out := u.runBlocks(t, []string{"WATCHER=" + watcher}, `cairn regtest --automine 6 -- bash -c '
		SHOP=$(cairn wallet address --new)
		cairn send "$SHOP" 7 --yes
		python3 "$WATCHER" || echo refused no address
		python3 "$WATCHER" "" || echo refused an empty address
		python3 "$WATCHER" "$SHOP"'`)
	expectText(t, out, "refused no address", "refused an empty address", "credit 7.00000000")
}

// programmingGuideSetup returns the commands with which program.md starts a node, and makes its first call.
func programmingGuideSetup(t *testing.T) (lines []string) {
	text, _, _ := strings.Cut(page(t, "program.md"), "\n## Commands with --json\n")
	for _, s := range transcript(t, text) {
		lines = append(lines, s.command)
	}
	return lines
}

// TestProgrammingReferenceExamplesSucceed runs the page's shell blocks and its Go program against the guide's node, in
// the page's module. It then runs the program as a reader would change it, with another payee and amount.
func TestProgrammingReferenceExamplesSucceed(t *testing.T) {
	u := newSlowUser(t, "compiles the Go program on the page")
	text, dir := page(t, "integration.md"), t.TempDir()
	const payee = "rcrn1qtj7lqerwtk6w4guc7djl96n6pc75rxm7qvcw888f90w7mjkylx7qzmgzl4"
	program := codeBlocks(t, text, "go")[0]
	adapt := strings.NewReplacer("w.NextAddress(wallet.Receive)", `params.ParseAddress("`+payee+`")`, "150_000_000", "7 * chain.CRN")
	stopAtExit := strings.Replace(stopJobsAtExit, "kill", "cairn node stop --all; kill", 1)
	blocks := slices.Concat([]string{stopAtExit}, programmingGuideSetup(t), codeBlocks(t, text, "sh"))
	blocks = append(blocks, createModule(t, text), saveAndRun(t, text, program))
	blocks = append(blocks, saveBalance(dir, "before"), saveAndRun(t, text, adapt.Replace(program)), saveBalance(dir, "after"))
	blocks = append(blocks, fmt.Sprintf("cairn rpc getaddresscoins %s 0 > %q/payee", payee, dir))
	noVet := "GOFLAGS=" + os.Getenv("GOFLAGS") + " -vet=off" // the page's `go test` would analyse all libraries
	out := u.runBlocks(t, append([]string{noVet}, regtestOnFreePorts...), blocks...)
	expectText(t, out, "block_connected", "--- PASS: Example", "paid 1.50000000 CRN", "paid 7.00000000 CRN", "height ", `"result":1`)
	expectPaid(t, dir, 7*chain.CRN)
}

// createModule returns commands that enter an empty folder next to the checkout, followed by those with which
// integration.md creates a module there. The first run downloads the modules that only the libraries' tests need.
func createModule(t *testing.T, text string) string {
	t.Helper()
	root, err := filepath.Abs(filepath.Join("..", ".."))
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(text, "\n### Write a test in Go\n")
	return fmt.Sprintf("ln -s %q cairn\nmkdir shop\ncd shop\n%s", root, codeBlocks(t, section, "")[0])
}

// saveAndRun returns commands that save and run a Go program, with the name and the command that integration.md gives.
func saveAndRun(t *testing.T, text, program string) string {
	t.Helper()
	m := regexp.MustCompile("Save it in that module as `(.+?)`, and run it with `(.+?)`").FindStringSubmatch(text)
	if m == nil {
		t.Fatal("the page does not say how to save and run its program")
	}
	return fmt.Sprintf("cat > %s <<'END'\n%sEND\n%s", m[1], program, m[2])
}

// saveBalance returns a command that writes the wallet's balance to a file.
func saveBalance(dir, name string) string {
	return fmt.Sprintf("cairn wallet balance --json > %q", filepath.Join(dir, name))
}

// expectPaid checks the files before, after and payee: the payee has got the amount, and the payer has lost no more
// than that and a fee.
func expectPaid(t *testing.T, dir string, amount chain.Amount) {
	t.Helper()
	var before, after struct{ Total rpc.Amount }
	var received []rpc.Coin
	for name, out := range map[string]any{"before": &before, "after": &after, "payee": &received} {
		if err := json.Unmarshal([]byte(testfile.Text(t, filepath.Join(dir, name))), out); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
	}
	if len(received) != 1 || chain.Amount(received[0].Amount) != amount {
		t.Errorf("the payee has the coins %+v, want one of %v CRN", received, amount)
	}
	const maxFee = 1000
	if lost := chain.Amount(before.Total - after.Total); lost <= amount || lost > amount+maxFee {
		t.Errorf("the payer's balance went from %v to %v CRN, for a payment of %v", before.Total, after.Total, amount)
	}
}
