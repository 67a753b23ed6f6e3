package deepfork

import (
	"bytes"
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"os"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"cairn/cmd/cairn/cairntest"
	"cairn/internal/testenv"
	"cairn/internal/testproc"
)

var (
	depthsFlag = flag.String("depths", "", "the `NUMBERS` of blocks to undo, separated by commas; without them, nothing is measured")
	chainsFlag = flag.String("chains", "", "the `DIRECTORY` in which generated chains are kept for later runs; default a temporary one")
	oldFlag    = flag.String("old", "", "the `FILE` of another cairn program, which serves the branch, and is measured as well")
)

const (
	user, password = "user", "password-for-measuring"

	queryEvery = 50 * time.Millisecond
	oldLimit   = 250_000 // releases up to 0.6.0 never resolve deeper forks
)

func TestMain(m *testing.M) {
	testproc.DefineProgramFlag()
	defer cairntest.Clean()
	testenv.Run(m)
}

func TestDeepForkIsMeasured(t *testing.T) {
	if *depthsFlag == "" {
		t.Skip("run `make bench-fork`")
	}
	root := cmp.Or(*chainsFlag, t.TempDir())
	for text := range strings.SplitSeq(*depthsFlag, ",") {
		depth, err := strconv.Atoi(text)
		must(t, err)
		loser, winner := chainDir(t, root, "a", depth), chainDir(t, root, "b", depth*108/100)
		t.Run(text, func(t *testing.T) {
			server := start(t, cmp.Or(*oldFlag, cairntest.Program(t)), winner)
			t.Run("this", func(t *testing.T) { resolve(t, start(t, cairntest.Program(t), loser), server) })
			if *oldFlag != "" && depth < oldLimit {
				t.Run("old", func(t *testing.T) { resolve(t, start(t, *oldFlag, loser), server) })
			}
		})
	}
}

// resolve connects a node to a peer with a heavier chain, and queries it until it follows that chain. It fails if an
// answer names a tip from the middle of the reorganisation.
func resolve(t *testing.T, n, peer *process) {
	from, to := n.status(), peer.status()
	began, cpu := time.Now(), testproc.CPUTime(t, n.pid)
	n.call(nil, "addnode", "127.0.0.1:"+peer.port, "add")
	var longest time.Duration
	var memory float64
	for s := from; s.Tip != to.Tip; time.Sleep(queryEvery) {
		asked, phase := time.Now(), s.Sync.Phase
		s = n.status()
		longest = max(longest, time.Since(asked))
		memory = max(memory, testproc.ProcNumber(t, n.pid, "status", "RssAnon:"))
		if s.Sync.Phase != phase {
			t.Logf("after %.0f s: phase %q, height %d of %d", time.Since(began).Seconds(), s.Sync.Phase, s.Sync.Height, s.Sync.Target)
		}
		if s.Tip != from.Tip && s.Height <= from.Height {
			t.Fatalf("the node names the intermediate tip %s at height %d", s.Tip, s.Height)
		}
	}
	t.Logf("undid %d blocks and connected %d in %.0f s: CPU time %.1f s, peak anonymous memory %.0f MB, longest wait of a query %.2f s",
		from.Height, to.Height, time.Since(began).Seconds(), (testproc.CPUTime(t, n.pid) - cpu).Seconds(), memory/1024, longest.Seconds())
}

// process is a running node.
type process struct {
	t    *testing.T
	pid  int
	url  string // of the RPC server, with the password
	port string // for peers
}

// start runs a node on a copy of a data directory.
func start(t *testing.T, program, original string) *process {
	home, rpc := t.TempDir(), cairntest.FreePort(t)
	must(t, os.CopyFS(home+"/data", os.DirFS(original)))
	n := &process{t: t, url: fmt.Sprintf("http://%s:%s@127.0.0.1:%s/", user, password, rpc), port: cairntest.FreePort(t)}
	cmd := testproc.Command(t.Context(), home, program, "node", "--network", "regtest", "--data-dir", home+"/data", "--discover", "none",
		"--rpc", "127.0.0.1:"+rpc, "--rpc-user", user, "--rpc-password", password, "--listen", "/ip4/127.0.0.1/tcp/"+n.port)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	running := testproc.Start(t, cmd)
	n.pid = cmd.Process.Pid
	running.Until("it has started", func() bool { return n.try(nil, "getblockcount") == nil })
	return n
}

type status struct {
	Tip    string
	Height int
	Sync   struct {
		Phase          string
		Height, Target int
	}
}

func (n *process) status() (s status) {
	n.call(&s, "getstatus")
	return s
}

func (n *process) call(result any, method string, params ...any) {
	n.t.Helper()
	must(n.t, n.try(result, method, params...))
}

func (n *process) try(result any, method string, params ...any) error {
	body, err := json.Marshal(map[string]any{"jsonrpc": "1.0", "id": 1, "method": method, "params": append([]any{}, params...)})
	if err != nil {
		return err
	}
	res, err := http.Post(n.url, "application/json", bytes.NewReader(body))
	if err != nil {
		return err
	}
	defer res.Body.Close()
	answer := struct {
		Result any
		Error  *struct{ Message string }
	}{Result: result}
	if err := json.NewDecoder(res.Body).Decode(&answer); err != nil {
		return err
	}
	if answer.Error != nil {
		return fmt.Errorf("%s: %s", method, answer.Error.Message)
	}
	return nil
}
