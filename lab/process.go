package lab

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"cairn/internal/datadir"
	"cairn/wallet"
)

// stopTimeout is how long the lab waits for a node to shut down before it kills the node.
const stopTimeout = 8 * time.Second

// process is the operating-system process of a node. Each start of the node creates a new process.
type process struct {
	cmd    *exec.Cmd
	stdin  io.WriteCloser // carries the lab's commands to the node, which shuts down when it is closed
	done   chan struct{}
	wanted atomic.Bool // whether the lab itself stopped or killed the process, so that its exit is expected

	paused    bool   // whether the process is suspended; guarded by Running.mu
	behaviour string // Byzantine behaviour, guarded by Running.mu; "" if the node is honest, as it is after every start
}

// startNode starts a node, with the result of labelArguments. The caller must hold mu, unless no other goroutine can
// access r yet.
func (r *Running) startNode(i int, labels []string) error {
	n := &r.Nodes[i]
	if err := os.Remove(filepath.Join(n.Dir, datadir.Peers)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err // do not start the node: it could dial the peer addresses in this file directly, and so bypass the lab's links
	}
	log, err := os.OpenFile(filepath.Join(n.Dir, datadir.Log), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer log.Close() // the process gets its own copy
	p := &process{cmd: exec.Command(r.cfg.Program[0], append(r.nodeArguments(i), labels...)...), done: make(chan struct{})}
	p.cmd.Stdout, p.cmd.Stderr = log, log
	if p.stdin, err = p.cmd.StdinPipe(); err != nil {
		return err
	}
	newProcessGroup(p.cmd)
	if err := r.startProcess(p.cmd); err != nil {
		return fmt.Errorf("start %s: %w", n.Name, err)
	}
	n.PID = p.cmd.Process.Pid
	r.procs[i] = p
	go r.watchNodeExit(n.Name, n.Dir, p)
	return r.sendClockAndLosses(i)
}

func (r *Running) nodeArguments(i int) []string {
	n := r.Nodes[i]
	args := append(slices.Clip(r.cfg.Program[1:]),
		// Override environment variables that the user may have set for a node outside the lab.
		"--network-file", r.Network, "--metrics", "", "--stratum", "",
		"--data-dir", n.Dir, "--name", n.Name, "--rpc", n.RPC,
		"--listen", fmt.Sprintf("/ip4/127.0.0.1/tcp/%d", n.P2P), "--discover", "none", "--nat", "off",
		"--record", filepath.Join(n.Dir, NodeHistory),
		"--mine-to", n.Address, fmt.Sprint("--mine=", n.Power > 0),
		"--threads", "1", "--hashrate", fmt.Sprintf("%.0f", r.nodeHashRate(i)))
	for j := range r.Nodes {
		if port, linked := r.ports[[2]int{i, j}]; linked {
			args = append(args, "--peer", fmt.Sprintf("/ip4/127.0.0.1/tcp/%d/p2p/%s", port, r.Nodes[j].Peer))
		}
	}
	return args
}

// labelArguments returns the flags that name the addresses of all nodes. It reads every wallet, so nodes that start
// together should share its result.
func (r *Running) labelArguments() (args []string) {
	for j, named := range r.Nodes {
		args = append(args, "--label", named.Name+"="+named.Address, "--label", named.Name+"="+r.purses.Address(j))
		if _, err := wallet.Open(named.Wallet); err == nil { // a lost wallet must not keep the nodes from starting
			args = append(args, "--label", named.Name+"="+named.Wallet)
		}
	}
	return args
}

// nodeHashRate returns a node's hash rate, in hashes per second. It is at least 1, because the miner has no limit if
// the rate is 0.
func (r *Running) nodeHashRate(i int) float64 {
	var all int64
	for _, n := range r.Nodes {
		all += n.Power
	}
	return max(1, r.HashRate*float64(r.percent)/100*float64(r.Nodes[i].Power)/float64(max(1, all)))
}

func (r *Running) watchNodeExit(name, dir string, p *process) {
	err := p.cmd.Wait()
	close(p.done)
	if p.wanted.Load() {
		return
	}
	if err == nil {
		err = errors.New("exit status 0")
	}
	r.ended <- fmt.Errorf("%s (process %d) exited unexpectedly: %w: see %s", name, p.cmd.Process.Pid, err, filepath.Join(dir, datadir.Log))
}

// sendNodeCommand writes a command to the standard input of a running node.
func (r *Running) sendNodeCommand(i int, format string, args ...any) error {
	p := r.procs[i]
	if p == nil {
		return fmt.Errorf("%s is not running", r.Nodes[i].Name)
	}
	if _, err := fmt.Fprintf(p.stdin, format+"\n", args...); err != nil {
		return fmt.Errorf("%s does not accept orders: %w", r.Nodes[i].Name, err)
	}
	return nil
}

// setSuspended suspends the process, or resumes it if suspend is false.
func (p *process) setSuspended(suspend bool) error {
	signal := resume
	if suspend {
		signal = pause
	}
	err := signal(p.cmd)
	if err == nil {
		p.paused = suspend
	}
	return err
}

// stop asks the process to shut down, and kills it after stopTimeout.
func (p *process) stop() {
	p.wanted.Store(true)
	if p.exited() {
		return
	}
	_ = resume(p.cmd) // a suspended process must first resume, or it would not react to the request
	_ = interrupt(p.cmd)
	_ = p.stdin.Close()
	select {
	case <-p.done:
	case <-time.After(stopTimeout):
		p.kill()
	}
}

// kill ends the process immediately, as kill -9 does.
func (p *process) kill() {
	p.wanted.Store(true)
	_ = p.cmd.Process.Kill()
	<-p.done
}
