package lab_test

import (
	"context"
	"flag"
	"fmt"
	"net/http"
	"os/exec"
	"slices"
	"strconv"
	"testing"
	"time"

	"cairn/chain"
	"cairn/cmd/cairn/cairntest"
	"cairn/lab"
	"cairn/test/lab/labtest"
	"cairn/test/testproc"
)

var (
	costFlag = flag.Duration("cost", 0, "measure what real networks cost, for this time each (root only)")
	meshFlag = flag.Int("mesh", 24, "with -cost, the number of nodes that are each connected to each")
	labFlag  = flag.Int("lab", lab.MaxNodes, "with -cost, the number of nodes in the lab")
)

const (
	warmUp        = 10 * time.Second // time for new nodes to finish their handshakes, and to hear of each other
	blockInterval = 2 * time.Second
)

func TestCostOfIdleNodes(t *testing.T) {
	m := newMachine(t)
	m.startMesh(3)
	c := m.measure(func() { time.Sleep(*costFlag) })
	t.Logf("an idle node with two peers: %.2f %% of a core, %.0f MB", 100*c.cores/3, c.megabytes/3)
}

func TestCostOfFullMesh(t *testing.T) {
	m := newMachine(t)
	m.startMesh(*meshFlag)
	address := chain.Regtest().FormatAddress(chain.Address{1})
	c := m.measure(func() {
		blocks := time.Tick(blockInterval)
		for i := range int(*costFlag / blockInterval) {
			err := m.call(i%*meshFlag, "generatetoaddress", nil, 1, address)
			if err != nil {
				t.Fatal(err)
			}
			<-blocks
		}
	})
	t.Logf("%d nodes, each connected to each, with a block every 2 s: %v", *meshFlag, c)
}

func TestCostOfIdleClass(t *testing.T) {
	m := newMachine(t)
	m.startMesh(*meshFlag, "--invite", "--new-wallet")
	c := m.measure(func() { time.Sleep(*costFlag) })
	t.Logf("%d idle nodes of a class, each connected to each: %v", *meshFlag, c)
}

func TestCostOfLab(t *testing.T) {
	m := newMachine(t)
	l := m.startLab(*labFlag)
	first := m.tips()[0].Height
	c := m.measure(func() { time.Sleep(*costFlag) })
	t.Logf("cairn lab up %d, during %d blocks: %v", *labFlag, m.tips()[0].Height-first, c)

	names, half := l.Names(), len(l.Nodes)/2
	m.run(slices.Concat([]string{"lab", "cut"}, names[:half], []string{"|"}, names[half:])...)
	time.Sleep(20 * time.Second)
	m.await("a fork", func() bool { return !m.agree() })
	m.run("lab", "heal")
	t.Logf("after a cut into halves, all nodes agreed in %.1f s", m.await("agreement", m.agree).Seconds())
}

// machine runs nodes in a network namespace, so that its loopback interface carries only their packets.
type machine struct {
	*labtest.Namespace
	t      *testing.T
	home   string
	client http.Client
	pids   []int // processes that are measured
}

func newMachine(t *testing.T) *machine {
	if *costFlag == 0 {
		t.Skip("takes minutes and root: make network-cost")
	}
	m := &machine{t: t, home: t.TempDir(), Namespace: labtest.NewNamespace(t)}
	m.client.Transport = &http.Transport{DialContext: m.DialContext}
	return m
}

func (m *machine) command(args ...string) *exec.Cmd {
	return testproc.Command(context.Background(), m.home, cairntest.Program(m.t), args...)
}

func (m *machine) run(args ...string) string { return m.MustOutput(m.command(args...)) }

// await returns the time until the condition holds.
func (m *machine) await(what string, holds func() bool) time.Duration {
	began := time.Now()
	for !holds() {
		if time.Since(began) > 2*time.Minute {
			m.t.Fatalf("waited in vain for %s", what)
		}
		time.Sleep(250 * time.Millisecond)
	}
	return time.Since(began)
}

const firstRPCPort, firstPeerPort, password = 21000, 22000, "password-for-measuring"

// startMesh starts regtest nodes with further flags, and connects each to each.
func (m *machine) startMesh(nodes int, flags ...string) {
	var peers []string
	for i := range nodes {
		c := m.command(slices.Concat([]string{
			"node", "--network", "regtest", "--data-dir", fmt.Sprint(m.home, "/", i), "--discover", "none", "--max-peers", "100",
			"--listen", fmt.Sprint("/ip4/127.0.0.1/tcp/", firstPeerPort+i),
			"--rpc", fmt.Sprint("127.0.0.1:", firstRPCPort+i), "--rpc-user", "user", "--rpc-password", password,
		}, flags, peers)...)
		m.Launch(c)
		m.pids, peers = append(m.pids, c.Process.Pid), append(peers, fmt.Sprint("--peer=127.0.0.1:", firstPeerPort+i))
		m.await("the connections of a node", func() bool {
			var count int
			return m.call(i, "getconnectioncount", &count) == nil && count >= i
		})
	}
	time.Sleep(warmUp)
}

func (m *machine) call(node int, method string, result any, params ...any) error {
	url := fmt.Sprintf("http://user:%s@127.0.0.1:%d/", password, firstRPCPort+node)
	return labtest.Call(m.t.Context(), &m.client, url, result, method, params...)
}

func (m *machine) startLab(nodes int) (l *lab.Lab) {
	c := m.command("lab", "up", strconv.Itoa(nodes), "--no-watch")
	c.Stderr = m.t.Output()
	m.Launch(c)
	took := m.await("the lab", func() bool {
		l, _ = lab.Open(m.home + "/.cairn/lab")
		return l != nil && l.Ready
	})
	m.t.Cleanup(func() { m.run("lab", "down") })
	m.t.Logf("the lab started in %.0f s", took.Seconds())
	m.pids = []int{l.PID}
	for _, n := range l.Nodes {
		m.pids = append(m.pids, n.PID)
	}
	time.Sleep(warmUp)
	return l
}

type tip struct {
	Height uint64
	Tip    chain.Hash
}

// tips returns the tip of each node of the lab.
func (m *machine) tips() []tip {
	return testproc.Decode[struct{ Nodes []tip }](m.t, m.run("lab", "status", "--json")).Nodes
}

func (m *machine) agree() bool { return len(slices.Compact(m.tips())) == 1 }

// cost describes all measured processes together. Its traffic includes the headers of TCP and IP.
type cost struct{ cores, kilobytes, packets, megabytes float64 }

func (c cost) String() string {
	return fmt.Sprintf("%.2f cores, %.0f kB/s, %.0f packets/s, %.0f MB", c.cores, c.kilobytes, c.packets, c.megabytes)
}

// measure returns the cost per second while f runs, and the memory at the end.
func (m *machine) measure(f func()) cost {
	a, began := m.totals(), time.Now()
	f()
	b, took := m.totals(), time.Since(began).Seconds()
	return cost{(b.cores - a.cores) / took, (b.kilobytes - a.kilobytes) / took, (b.packets - a.packets) / took, b.megabytes}
}

func (m *machine) totals() cost {
	traffic := func(after string) float64 { return testproc.ProcNumber(m.t, m.pids[0], "net/dev", after) }
	c := cost{kilobytes: traffic(`lo:`) / 1000, packets: traffic(`lo: *\d+`)}
	for _, pid := range m.pids {
		c.cores += testproc.CPUTime(m.t, pid).Seconds()
		c.megabytes += testproc.ProcNumber(m.t, pid, "smaps_rollup", `Pss:`) * 1024 / 1e6 // shared pages count once
	}
	return c
}
