//go:build linux && amd64

package crash_test

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"text/tabwriter"

	"cairn/chain"
	"cairn/store"
	"cairn/test/testfile"
	"cairn/test/testpeer"
	"cairn/test/testproc"
)

var faultsFlag = flag.Int("faults", 8, "how many calls are made to fail; 0 means every call, both with and without effect")

// A failedCall is a system call of the workload that is made to fail.
type failedCall struct {
	nth    int // index among all traced calls
	op     op
	action action
}

// Each disk operation fails twice: once without effect, and once after it has taken effect. The node continues or
// stops, and then the power fails. After the next start, everything that the node acknowledged must be there.
func TestDiskErrorsLoseNoAcknowledgedData(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	base := faultBase(t)
	all := listCalls(t, base)
	t.Logf("%d calls in the workload", len(all)/2)
	outcomes := map[string]int{}
	for _, f := range spread(all, *faultsFlag) {
		var outcome string
		t.Run(fmt.Sprint("call ", f.nth), func(t *testing.T) { outcome = failOnce(t, base, f) })
		meaning := "not done"
		if f.action.done {
			meaning = "but done"
		}
		outcomes[fmt.Sprintf("%s\t%s\t%v, %s\t%s", f.op.name, kindOf(f.op.path), f.action.fail, meaning, outcome)]++
		if t.Failed() {
			t.Fatalf("%s %s (call %d), %v, %s: %s", f.op.name, f.op.path, f.nth, f.action.fail, meaning, outcome)
		}
	}
	out := testpeer.Printed(t, "faults.txt")
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "call\tfile\tfails\tthe node then\ttimes")
	for _, line := range slices.Sorted(maps.Keys(outcomes)) {
		fmt.Fprintf(w, "%s\t%d\n", line, outcomes[line])
	}
	_ = w.Flush()
	fmt.Fprintln(out, "after each: power lost, store audited, node started again, nothing acknowledged was missing")
}

// spread returns at most n evenly spaced calls, or all of them if n is 0.
func spread(all []failedCall, n int) (list []failedCall) {
	if n == 0 || n >= len(all) {
		return all
	}
	for i := range n {
		list = append(list, all[i*len(all)/n])
	}
	return list
}

// faultBase returns the directory of a killed node, whose next start must replay logs and write tables.
func faultBase(t *testing.T) string {
	t.Helper()
	v := newVictim(t, filepath.Join(t.TempDir(), "base"), "regtest")
	v.up()
	testproc.Ask[any](v, "generate", 3)
	v.killNow()
	return v.Dir
}

// A workload records what a node has acknowledged.
type workload struct {
	blocks []chain.Hash
	payer  *testpeer.Payer
	cuts   []*chain.Tx
}

// run submits blocks and payments, and stops the node. It returns early if the node exits.
func (w *workload) run(v *victim) {
	for i := range 4 {
		var ids []chain.Hash
		if v.Call("generate", &ids, 1) != nil {
			return
		}
		w.blocks = append(w.blocks, ids...)
		if v.Call("sendrawtransaction", nil, testpeer.Hex(w.cuts[i])) == nil {
			w.payer.Acked[w.cuts[i].ID()] = w.cuts[i]
		}
	}
	_ = syscall.Kill(v.tr.pid, syscall.SIGTERM)
	<-v.tr.ended
}

func newWorkload() *workload {
	y, cuts := testpeer.NewPayer(chain.Regtest(), 3)
	return &workload{payer: y, cuts: cuts}
}

// listCalls runs the workload without faults, and returns its system calls.
func listCalls(t *testing.T, base string) (all []failedCall) {
	t.Helper()
	v := newVictim(t, copyOf(t, base), "regtest")
	n := 0
	v.start(&trap{nth: 1 << 30, on: func(o op) bool {
		n++
		for _, done := range []bool{false, true} {
			all = append(all, failedCall{n, o, action{fail: errnoOf(o), done: done}})
		}
		return false
	}})
	v.waitUp()
	newWorkload().run(v)
	v.awaitExit()
	return all
}

// errnoOf returns the error that a full or failing disk gives for the call.
func errnoOf(o op) syscall.Errno {
	if slices.Contains([]string{"create", "write", "pwrite", "ftruncate"}, o.name) {
		return syscall.ENOSPC
	}
	return syscall.EIO
}

// failOnce makes one call fail, checks the remaining data against what the node acknowledged, and describes the node's
// reaction.
func failOnce(t *testing.T, base string, f failedCall) (outcome string) {
	t.Helper()
	v, l := newVictim(t, copyOf(t, base), "regtest"), newWorkload()
	v.start(&trap{on: onAny, nth: f.nth, action: f.action})
	if v.waitUp() {
		l.run(v)
	}
	state := v.awaitExit()
	outcome = "goes on"
	if code := state.ExitStatus(); code != 0 {
		outcome = fmt.Sprintf("ends with %d: %s", code, lastLogLine(testfile.Text(v.T, v.LogFile)))
	}
	t.Logf("call %d, %s %s: %v (done: %v): %s", f.nth, f.op.name, f.op.path, f.action.fail, f.action.done, outcome)
	v.losePower(rand.New(rand.NewPCG(uint64(f.nth), 3)))
	if refusedAsDamaged(t, v.Dir) {
		outcome += "; the next start is refused, and cairn db reindex helps"
		v.Run("db", "reindex")
	}
	left := audit(t, chain.Regtest(), v.Dir)
	for _, id := range l.blocks {
		if _, ok := left.entries[id]; !ok {
			t.Errorf("block %v was acknowledged and is lost", id)
		}
	}
	l.restart(t, v)
	return outcome
}

// refusedAsDamaged reports whether opening the store fails because it is damaged. It opens a copy, because opening may
// repair it.
func refusedAsDamaged(t *testing.T, dir string) bool {
	t.Helper()
	s, err := store.Open(store.Config{Dir: copyOf(t, dir), Params: chain.Regtest(), Beside: []string{"*"}})
	if err == nil {
		err = s.Close()
	}
	_, damaged := errors.AsType[*store.DamageError](err)
	return damaged
}

// restart starts the node again, and checks that it has the acknowledged payments.
func (w *workload) restart(t *testing.T, v *victim) {
	t.Helper()
	v.up()
	for _, id := range w.payer.Lost(v.Node) {
		t.Errorf("the payment %v was acknowledged and is lost", id)
	}
	testproc.Ask[any](v, "generate", 1)
	v.killNow()
}

var numbers = regexp.MustCompile(`[0-9a-f]{16,}|/tmp/[^ :,)"]*|[0-9]+`)

// lastLogLine returns the end of a node's log, without the parts that differ between runs.
func lastLogLine(log string) string {
	lines := strings.Split(strings.TrimSpace(log), "\n")
	said := numbers.ReplaceAllString(lines[len(lines)-1], "#")
	return said[:min(len(said), 160)]
}

var digits = regexp.MustCompile(`[0-9]+`)

// kindOf returns a file's name without its digits.
func kindOf(path string) string { return digits.ReplaceAllString(path, "#") }
