package load_test

import (
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"cairn/chain"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

// This test runs the commands of the README on nodes that have mined for hours and were restarted, while others pay.
// Warnings that take a minute are left to TestReopenedStoreLogsNoWarnings in package store.
func TestOldNodesRunReadmeCommandsWithoutWarnings(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for a dozen blocks of dev")
	}
	t.Parallel()
	const blocks, rate = 5_000, 20
	dir := t.TempDir()
	ann := newPeer(t, filepath.Join(dir, "ann"), "dev", "--name", "ann")
	ben := newPeer(t, filepath.Join(dir, "ben"), "dev", "--name", "ben", "--peer", ann.Address())
	ann.importOldChain(chain.Dev(), blocks, ann.createWallet())
	ben.createWallet()
	ann.Start()
	ben.Start()
	ben.awaitHeight(blocks)
	stopInOrder(t, ben, ann)

	ann.Flags = append(ann.Flags, "--mine", "--threads", "1", "--hashrate", oldHashrate)
	ann.Start()
	ben.Start()
	stop := newTraffic(chain.Dev(), ann, ben).start(rate)
	address := strings.TrimSpace(ben.Run("wallet", "address"))
	ann.runWithoutWarning("sent ", "send", address, "5", "--yes")
	watch := testproc.Background(t, ann.Command("watch", "--until", "6"))
	ben.runWithoutWarning("received 5 CRN", "wait", address, "5")
	ben.runWithoutWarning(" 5 CRN  on dev", "wallet", "balance")
	ben.runWithoutWarning("peers    1", "status")
	stop() // watch waits for the payments of the others too
	testproc.Until(t, "watch ends", func() bool { return !watch.Running() })
	watched := testproc.Result{Code: watch.Wait(), Out: watch.Log.String()}
	watched.Expect(t, 0)
	watched.ExpectAbsent(t, "warning")
	stopInOrder(t, ben, ann)

	for _, p := range []*peer{ann, ben} {
		if found := loggedWarning.FindAllString(testfile.Text(p.T, p.LogFile), 5); found != nil {
			t.Errorf("%s has logged:\n%s", p, strings.Join(found, "\n"))
		}
	}
}

var loggedWarning = regexp.MustCompile(`.*\b(WARN|ERROR)\b.*`)

// createWallet gives the node a wallet, and returns its first address.
func (p *peer) createWallet() chain.Address {
	p.T.Helper()
	created := testproc.Decode[struct{ Address string }](p.T, p.Run("wallet", "create", "--no-passphrase", "--json"))
	a, err := chain.Dev().ParseAddress(created.Address)
	if err != nil {
		p.T.Fatal(err)
	}
	return a
}

func (p *peer) runWithoutWarning(want string, args ...string) {
	p.T.Helper()
	r := testproc.Try(p.T, p.Command(args...))
	r.Expect(p.T, 0, want)
	r.ExpectAbsent(p.T, "warning")
}

func stopInOrder(t *testing.T, peers ...*peer) {
	t.Helper()
	for _, p := range peers {
		if code := p.Stop(syscall.SIGTERM); code != 0 {
			t.Fatalf("%s: SIGTERM ended it with exit code %d", p, code)
		}
	}
}
