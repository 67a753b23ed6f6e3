package nemesis_test

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os/exec"
	"strconv"
	"sync/atomic"
	"syscall"
	"time"

	"cairn/test/lab/labtest"
	"cairn/test/testproc"
)

const (
	p2pPort     = 29421
	rpcAddress  = "127.0.0.1:29422"
	rpcUser     = "nemesis" // the password is the node's name, so that no call reaches another node on its port
	callTimeout = 20 * time.Second
)

// A node is a computer that runs `cairn node` and the user's commands.
type node struct {
	*labtest.Host
	run    *run
	number int
	home   string // working directory, which contains the wallets and the data directory
	daemon *testproc.Node
	awake  atomic.Bool // whether the node is running, and not suspended

	abandoned map[string]bool // recorded tips of abandoned branches; only follow uses it

	// Only the test's goroutine uses these.
	args    []string
	id      string       // peer id
	stopped *atomic.Bool // whether the test has ended the latest process
}

func (n *node) command(ctx context.Context, args ...string) *exec.Cmd {
	n.run.commands.Add(1)
	c := exec.CommandContext(ctx, n.run.program, append(args, "--data-dir", "data")...)
	c.Dir, c.Env = n.home, []string{"HOME=" + cmp.Or(n.run.account, n.home)}
	return c
}

// prepare runs a command that must succeed, and returns its output.
func (n *node) prepare(args ...string) string {
	n.run.t.Helper()
	return n.MustOutput(n.command(n.run.ctx, args...))
}

// commonArgs returns the beginning of every node's command line.
func (n *node) commonArgs() []string {
	self := name(n.number)
	return []string{"node", n.run.network, "--name", self, "--log-level", *logLevelFlag, "--rpc-user", rpcUser, "--rpc-password", self}
}

// start starts the node, and waits until it answers. The node is killed at the end of the test.
func (n *node) start() {
	n.run.t.Helper()
	n.daemon.Launch(n.command(context.Background(), n.args...))
	p, stopped := n.daemon.Process, new(atomic.Bool)
	n.stopped = stopped
	n.run.t.Cleanup(func() { n.stop(syscall.SIGKILL) })
	go func() {
		p.Wait()
		if !stopped.Load() && n.run.ctx.Err() == nil {
			n.run.trouble(crashed, fmt.Sprintf("%s ended: %v", name(n.number), p.Cmd.ProcessState))
		}
	}()
	n.daemon.AwaitAnswer()
	n.id = testproc.Ask[status](n.daemon, "getstatus").ID
	n.awake.Store(true)
}

// stop ends the node with a signal if it is running, and waits for it.
func (n *node) stop(signal syscall.Signal) {
	n.awake.Store(false)
	if p := n.daemon.Process; p != nil && p.Running() {
		n.stopped.Store(true)
		p.Stop(signal)
	}
}

func (n *node) suspend() (resume func()) {
	n.awake.Store(false)
	_ = n.daemon.Process.Cmd.Process.Signal(syscall.SIGSTOP)
	return func() {
		_ = n.daemon.Process.Cmd.Process.Signal(syscall.SIGCONT)
		n.awake.Store(true)
	}
}

// call calls an RPC method. Unlike a command, it costs almost no CPU time.
func (n *node) call(result any, method string, params ...any) error {
	ctx, cancel := context.WithTimeout(n.run.ctx, callTimeout)
	defer cancel()
	return n.daemon.Client().Call(ctx, method, result, params...)
}

type status struct {
	ID          string `json:"peer_id"`
	Height      int
	Tip         string
	Peers       int
	Warnings    []string
	Listen      []string
	Stall       *cause
	FinalHeight int    `json:"final_height"`
	Note        string `json:"finality_note"`
	Finality    struct {
		Convicted []json.RawMessage
		Abstains  string
	}
}

// status returns the zero status if the node does not answer.
func (n *node) status() (s status) {
	_ = n.call(&s, "getstatus")
	return s
}

// generate mines blocks, and returns the id of the last one, or "" if the node does not answer.
func (n *node) generate(blocks int, to string) string {
	var ids []string
	if n.call(&ids, "generatetoaddress", blocks, to) != nil || len(ids) == 0 {
		return ""
	}
	return ids[len(ids)-1]
}

// follow records each tip of the node, until ctx ends.
func (n *node) follow(ctx context.Context) {
	n.abandoned = map[string]bool{}
	for last := ""; ctx.Err() == nil; {
		var now struct{ Hash string }
		var err error
		if last == "" {
			err = n.call(&now.Hash, "getbestblockhash")
		} else {
			err = n.call(&now, "waitfornewblock", 2000, last)
		}
		if err == nil && now.Hash != last {
			err = n.recordTip(now.Hash)
		}
		last = now.Hash
		if err != nil {
			last = ""
			pause(ctx, 200*time.Millisecond)
		}
	}
}

// recordTip records a tip, and the blocks of its chain that the history lacks. A node can adopt a branch and abandon it
// between two calls, so the tips of abandoned branches are recorded first.
func (n *node) recordTip(id string) error {
	at := n.run.now()
	var branches []struct{ Hash, Status string }
	err := n.call(&branches, "getchaintips")
	if err != nil {
		return err
	}
	var tips []tip
	for _, b := range branches {
		if b.Status == "valid-fork" && !n.abandoned[b.Hash] {
			tips = append(tips, tip{at, n.number, b.Hash})
		}
	}
	tips = append(tips, tip{at, n.number, id})
	blocks := map[string]block{}
	for _, t := range tips {
		for next := t.ID; next != "" && !n.run.hasBlock(next); next = blocks[next].Parent {
			blocks[next], err = n.block(next)
			if err != nil {
				return err
			}
		}
	}
	for _, t := range tips[:len(tips)-1] {
		n.abandoned[t.ID] = true
	}
	n.run.record(func(h *history) {
		maps.Copy(h.Blocks, blocks)
		h.Tips = append(h.Tips, tips...)
	})
	return nil
}

func (n *node) block(id string) (block, error) {
	var raw struct {
		Parent string `json:"previousblockhash"`
		Height int
		Work   string `json:"chainwork"`
		Tx     []struct {
			TxID string
			Vin  []coin
			Vout []struct {
				Value        float64
				ScriptPubKey struct{ Address string }
			}
		}
	}
	err := n.call(&raw, "getblock", id, 2)
	b := block{Parent: raw.Parent, Height: raw.Height}
	b.Work, _ = strconv.ParseFloat("0x"+raw.Work+"p0", 64) // it is 0 if the call has failed
	for _, tx := range raw.Tx {
		b.Txs = append(b.Txs, tx.TxID)
		for _, in := range tx.Vin {
			if in.TxID != "" { // a reward spends no coin
				b.Spends = append(b.Spends, spend{tx.TxID, in})
			}
		}
		for _, out := range tx.Vout {
			if out.ScriptPubKey.Address == n.run.shop {
				b.ToShop += grains(out.Value)
			}
		}
	}
	return b, err
}
