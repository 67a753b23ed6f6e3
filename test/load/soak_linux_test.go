package load_test

import (
	"cmp"
	"encoding/csv"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"cairn/chain"
	"cairn/rpc"
	"cairn/test/testpeer"
	"cairn/test/testproc"
)

var (
	soakFlag   = flag.Duration("soak", 0, "how long the soak test runs; 0 skips it")
	sampleFlag = flag.Duration("sample", 10*time.Second, "the interval between samples of the soak test")
)

const (
	soakNodes     = 5
	restarted     = 3       // this many nodes are restarted; the others show the resources of a long-running process
	soakRate      = "40000" // hashes per second and node, which leaves CPU time for the rest
	downTime      = 5       // seconds that a restarted node is down
	sleepTime     = 20      // seconds that a node is suspended
	splitTime     = 15      // seconds that a node is cut off
	mebi          = 1 << 20 // bytes
	faultInterval = 10      // seconds between two faults
	lanesEach     = 20      // pieces of each prefunded coin
	soakSeed      = 0x50_41_4b
)

// A soak is a network of nodes under load.
type soak struct {
	t      *testing.T
	peers  []*peer
	lives  []int
	payer  *testpeer.Payer
	rnd    *rand.Rand
	began  time.Time
	rows   []sample
	table  *csv.Writer
	faults map[string]int
	later  []task
	asleep *peer // nil if all are awake
}

// A task is an action that is scheduled for a later time.
type task struct {
	at time.Time
	do func()
}

// This test runs five nodes with payments, restarts and splits. After a warm-up, their use of resources must not grow.
// At the end, every node must have everything that any of them acknowledged.
func TestSoakUsesBoundedResources(t *testing.T) {
	if *soakFlag == 0 {
		t.Skip("takes as long as -soak says: make soak DURATION=1h")
	}
	s := newSoak(t)
	for end := s.began.Add(*soakFlag); time.Now().Before(end); time.Sleep(time.Second) {
		s.pay()
		s.disturb()
		s.measure()
	}
	s.heal()
	s.settle()
	s.checkResources()
}

func newSoak(t *testing.T) *soak {
	t.Helper()
	dir := t.TempDir()
	payer, cuts := testpeer.NewPayer(chain.Dev(), lanesEach)
	s := &soak{
		t: t, payer: payer, rnd: rand.New(rand.NewPCG(soakSeed, 1)),
		began: time.Now(), lives: make([]int, soakNodes), faults: map[string]int{},
	}
	for i := range soakNodes {
		s.peers = append(s.peers,
			newPeer(t, filepath.Join(dir, fmt.Sprintf("node%d", i+1)), "dev", "--mine", "--threads", "1", "--hashrate", soakRate))
	}
	for i, p := range s.peers {
		for j, other := range s.peers {
			if i != j {
				p.Flags = append(p.Flags, "--peer", other.Address())
			}
		}
		p.Start()
	}
	testproc.Until(t, "the genesis coins are mature", func() bool {
		return testproc.Ask[uint64](s.peers[0], "getblockcount") >= chain.Dev().Maturity
	})
	payer.Fund(s.peers[0].Node, cuts)
	s.table = csv.NewWriter(testpeer.Report(t, "soak.csv"))
	s.write(sampleHead)
	return s
}

// running returns the nodes that are neither stopped nor suspended.
func (s *soak) running() (list []*peer) {
	for _, p := range s.peers {
		if s.awake(p) {
			list = append(list, p)
		}
	}
	return list
}

func (s *soak) awake(p *peer) bool { return p.Process != nil && p != s.asleep }

// pay submits a payment to a random node, which may refuse it if its parent has not arrived there yet.
func (s *soak) pay() {
	list := s.running()
	to, i := list[s.rnd.IntN(len(list))], s.rnd.IntN(len(s.payer.Lanes))
	if err := s.payer.Offer(i, to.Node); err != nil && !testpeer.Refused(err) {
		s.t.Fatalf("%s: %v", to, err)
	}
}

// disturb runs the tasks that are due, and periodically injects a fault.
func (s *soak) disturb() {
	now := time.Now()
	for i := 0; i < len(s.later); i++ {
		if e := s.later[i]; !now.Before(e.at) {
			s.later = slices.Delete(s.later, i, i+1)
			e.do()
			i--
		}
	}
	if len(s.later) > 1 || s.rnd.IntN(faultInterval) != 0 {
		return
	}
	switch s.rnd.IntN(4) {
	case 0:
		s.restart("stopped", s.rnd.IntN(restarted), syscall.SIGTERM)
	case 1:
		s.restart("killed", s.rnd.IntN(restarted), syscall.SIGKILL)
	case 2:
		s.split(s.peers[s.rnd.IntN(len(s.peers))])
	case 3:
		s.sleep(s.peers[s.rnd.IntN(len(s.peers))])
	}
}

// sleep suspends a node, as closing a laptop would.
func (s *soak) sleep(p *peer) {
	if s.asleep != nil || !s.awake(p) {
		return
	}
	s.faults["asleep"]++
	s.asleep = p
	p.Process.Signal(syscall.SIGSTOP)
	s.later = append(s.later, task{time.Now().Add(sleepTime * time.Second), func() {
		p.Process.Signal(syscall.SIGCONT)
		s.asleep = nil
	}})
}

func (s *soak) restart(how string, i int, signal syscall.Signal) {
	p := s.peers[i]
	if !s.awake(p) {
		return
	}
	s.faults[how]++
	if code := p.Stop(signal); signal == syscall.SIGTERM && code != 0 {
		s.t.Errorf("%s: SIGTERM ended it with exit code %d", p, code)
	}
	s.lives[i]++
	s.later = append(s.later, task{time.Now().Add(downTime * time.Second), func() { p.Start() }})
}

func (s *soak) split(p *peer) {
	if !s.awake(p) {
		return
	}
	s.faults["split"]++
	testproc.Ask[any](p, "setnetworkactive", false)
	s.later = append(s.later, task{time.Now().Add(splitTime * time.Second), func() {
		s.link(p)
	}})
}

// link reconnects a node. A node that has restarted meanwhile is already connected, and a suspended one is reconnected
// when it resumes.
func (s *soak) link(p *peer) {
	switch {
	case p == s.asleep:
		s.later = append(s.later, task{time.Now().Add(time.Second), func() { s.link(p) }})
	case p.Process != nil:
		testproc.Ask[any](p, "setnetworkactive", true)
	}
}

// heal ends every fault.
func (s *soak) heal() {
	for len(s.later) > 0 {
		e := s.later[0]
		s.later = s.later[1:]
		e.do()
	}
}

// settle waits until the mempools are empty. It then checks that all nodes have the same chain, with every acknowledged
// payment.
func (s *soak) settle() {
	s.t.Helper()
	testproc.Until(s.t, "no payment waits", func() bool {
		return !slices.ContainsFunc(s.peers, func(p *peer) bool { return testproc.Ask[rpc.Status](p, "getstatus").Pool.Count > 0 })
	})
	for _, p := range s.peers {
		testproc.Ask[any](p, "setgenerate", false)
	}
	converge(s.peers...)
	var sums []string
	for _, p := range s.peers {
		sums = append(sums, testproc.Ask[struct {
			Hash string `json:"hash_serialized_3"`
		}](p, "gettxoutsetinfo").Hash)
		l := testpeer.Replay(p.Node)
		for id := range s.payer.Acked {
			if !l.Txs[id] {
				s.t.Errorf("%s: the payment %v was acknowledged and is on no block", p, id)
			}
		}
	}
	if n := len(slices.Compact(sums)); n != 1 {
		s.t.Errorf("the sets of coins differ: %v", sums)
	}
}

// A sample is the resources that one node uses at one moment.
type sample struct {
	second, node, life int
	memory, disk, heap float64 // bytes; memory without mapped files
	goroutines, files  float64
	longest, locks     float64 // seconds: the longest step, and the total wait for locks
	height, pool       float64
}

var sampleHead = strings.Split("second,node,life,memory,disk,heap,goroutines,files,longest,locks,height,pool", ",")

func (s sample) row() []string {
	row := []string{strconv.Itoa(s.second), strconv.Itoa(s.node), strconv.Itoa(s.life)}
	for _, v := range []float64{s.memory, s.disk, s.heap, s.goroutines, s.files, s.longest, s.locks, s.height, s.pool} {
		row = append(row, strconv.FormatFloat(v, 'f', -1, 64))
	}
	return row
}

// measure samples every node if a sample is due.
func (s *soak) measure() {
	second := int(time.Since(s.began) / time.Second)
	if n := len(s.rows); n > 0 && second-s.rows[n-1].second < int(*sampleFlag/time.Second) {
		return
	}
	for i, p := range s.peers {
		if !s.awake(p) {
			continue
		}
		load, status := testproc.Ask[rpc.Load](p, "getload"), testproc.Ask[rpc.Status](p, "getstatus")
		v := sample{
			second: second, node: i + 1, life: s.lives[i],
			memory: p.memory("RssAnon"), disk: allocated(p.Dir), files: openFiles(p), heap: float64(load.Heap),
			goroutines: float64(load.Goroutines), longest: load.Longest, locks: load.LockWait,
			height: float64(status.Height), pool: float64(status.Pool.Count),
		}
		s.rows = append(s.rows, v)
		s.write(v.row())
	}
}

func (s *soak) write(row []string) {
	err := s.table.Write(row)
	s.table.Flush()
	if err = cmp.Or(err, s.table.Error()); err != nil {
		s.t.Fatal(err)
	}
}

// memory returns a figure from /proc/PID/status, in bytes. RssAnon excludes mapped files; VmHWM is the peak, including
// them.
func (p *peer) memory(kind string) float64 {
	return 1024 * testproc.ProcNumber(p.T, p.PID(), "status", kind+":")
}

func openFiles(p *peer) float64 {
	files, _ := os.ReadDir(fmt.Sprintf("/proc/%d/fd", p.PID()))
	return float64(len(files))
}

// allocated returns the disk space that a folder uses, in bytes. Badger's logs are sparse, so their length is larger.
func allocated(dir string) (sum float64) {
	_ = filepath.WalkDir(dir, func(_ string, e fs.DirEntry, err error) error {
		if err != nil {
			return nil // the file was removed meanwhile
		}
		info, err := e.Info()
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if st, ok := info.Sys().(*syscall.Stat_t); ok && err == nil {
			sum += float64(st.Blocks) * 512
		}
		return err
	})
	return sum
}
