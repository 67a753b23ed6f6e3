//go:build unix

package sim

import (
	"bytes"
	"flag"
	"fmt"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"
	"time"

	"cairn/test/testfile"
	"cairn/test/testproc"
)

var measureCosts = flag.Bool("costs", false, "measure the CPU time and memory of cairn sim run")

// simBlockModel is SimBlock's model as a scenario: its regions and their delays, a block every ten minutes, and the
// average number of connections that a node opens.
const simBlockModel = "nodes %d; blocks every 10m; links simblock; topology random 9; until %d blocks"

// withEvents has further lines for simBlockModel, which SimBlock cannot simulate.
const withEvents = "; at 30m node1 pays node2 5; at 30m kill node7; at 60m cut node1; at 70m heal"

// rounds is the number of runs of which a benchmark takes the median.
const rounds = 3

// TestSimulatorIsBenchmarkedAtEachSize prints Cairn's columns of the simulator's table in docs/performance.md.
func TestSimulatorIsBenchmarkedAtEachSize(t *testing.T) {
	if !*measureCosts {
		t.Skip("make bench-sim runs it")
	}
	program := buildProgram(t)
	for _, c := range [][2]int{{600, 100}, {6000, 20}} {
		calm := fmt.Sprintf(simBlockModel, c[0], c[1])
		costs := inTurns(simRuns(t, program, calm, calm+withEvents))
		fmt.Printf("%s\n  calm         %v\n  with events  %v\n", calm, costs[0], costs[1])
	}
	texts := []string{withCostNetwork("nodes 1000; until 30m"), withCostNetwork("nodes 6000; until 30m")}
	for i, c := range inTurns(simRuns(t, program, texts...)) {
		fmt.Printf("%s\n  %v\n", texts[i], c)
	}
}

// faultsByCost has further lines for a scenario of 200 nodes, in which node1 has 30 % of the hash rate.
var faultsByCost = []string{
	"at 0s pause node7",
	"at 0s turn node1 selfish",
	"at 0s turn node1 eclipsing node2",
	"at 0s turn node1 withholding",
	"at 0s turn node1 double-spending",
	"at 0s slow all > all by 100ms",
	"links exponential 50ms",
	"links 50ms rate 20Mbit/s",
	"at 0s lose 1%",
	"at 2m cut node1; at 5m heal",
	"every 1m from 1m until 6h node2 pays node3 0.001",
	"every 1m from 1m until 6h node2 pays node3 0.001; at 0s lose 1%",
	"every 500ms from 2m until 5m node2 pays node3 0.001",
	"validators 4",
}

// TestSimulatorIsBenchmarkedBesideFaults prints the factors by which faults and traitors multiply the processor time.
// The scenario has 200 nodes and 40 blocks, and a traitor has 30 % of the hash rate. On an Intel Xeon at 2 GHz:
//
//	further lines                                blocks every 15 s  every 10 minutes
//	none                                         0.25 s             0.30 s
//	links exponential 50ms                       1.1                1.2
//	one node is paused                           2.5                1.5
//	rate 20Mbit/s                                2.4                2.0
//	a double-spending traitor                    2.1                2.1
//	a selfish one                                2.1                2.9
//	an eclipsing one                             3.2                2.5
//	a withholding one                            3.5                4.5
//	all links are 100 ms slower                  2.5                3.3
//	lose 1%                                      3.1                9.3
//	a cut of three minutes                       7.9                1.4
//	validators 4                                 6.8                4.8
//	two payments each second, for three minutes  6.6                5.8
//	a payment every minute                       1.3                5.1
//	the same with lose 1%                        2.9                53
func TestSimulatorIsBenchmarkedBesideFaults(t *testing.T) {
	if !*measureCosts {
		t.Skip("make bench-sim runs it")
	}
	program := buildProgram(t)
	for _, pace := range []string{"15s", "10m"} {
		calm := "nodes 200; at 0s power node1 85; until 40 blocks; blocks every " + pace
		texts := []string{withCostNetwork(calm)}
		for _, fault := range faultsByCost {
			texts = append(texts, withCostNetwork(calm+"; "+fault))
		}
		costs := inTurns(simRuns(t, program, texts...))
		fmt.Printf("%s\n  %v\n", texts[0], costs[0])
		for i, fault := range faultsByCost {
			fmt.Printf("  %5.1f  %s\n", costs[i+1].processor.Seconds()/costs[0].processor.Seconds(), fault)
		}
	}
}

func simRuns(t *testing.T, program string, texts ...string) (runs []func() cost) {
	for _, text := range texts {
		runs = append(runs, func() cost { return measureSimRun(t, program, text) })
	}
	return runs
}

// inTurns returns the median cost of each run. The runs take turns, so that other load affects all alike.
func inTurns(runs []func() cost) (medians []cost) {
	costs := make([][]cost, len(runs))
	for range rounds {
		for i, run := range runs {
			costs[i] = append(costs[i], run())
		}
	}
	for _, all := range costs {
		medians = append(medians, median(all))
	}
	return medians
}

// buildProgram builds cairn, and returns its path.
func buildProgram(t testing.TB) string {
	program := filepath.Join(t.TempDir(), "cairn")
	testproc.Output(t, exec.Command("go", "build", "-o", program, "cairn/cmd/cairn"))
	return program
}

// measureSimRun runs the built program on a scenario for parseAgreeing.
func measureSimRun(t testing.TB, program, text string) cost {
	dir := t.TempDir()
	testfile.Write(t, filepath.Join(dir, "measured.scenario"), parseAgreeing(t, text).Text)
	return measure(t, dir, program, "sim", "run", "measured.scenario", "--seeds", "1")
}

// cost is the resource usage of a process.
type cost struct {
	elapsed, processor time.Duration
	memory             int64 // maximum resident memory, in bytes
}

func (c cost) String() string {
	return fmt.Sprintf("%6.2f s, %6.2f s of processor time, %4d MB", c.elapsed.Seconds(), c.processor.Seconds(), c.memory/1_000_000)
}

// median returns the median of each figure.
func median(all []cost) cost {
	middle := func(of func(cost) int64) int64 {
		var list []int64
		for _, c := range all {
			list = append(list, of(c))
		}
		return testproc.Median(list)
	}
	return cost{
		elapsed:   time.Duration(middle(func(c cost) int64 { return int64(c.elapsed) })),
		processor: time.Duration(middle(func(c cost) int64 { return int64(c.processor) })),
		memory:    middle(func(c cost) int64 { return c.memory }),
	}
}

func measure(t testing.TB, dir, program string, args ...string) cost {
	t.Helper()
	cmd := exec.Command(program, args...)
	cmd.Dir = dir
	begun := time.Now()
	if out, err := cmd.CombinedOutput(); err != nil && !bytes.Contains(out, []byte(" blocks, history ")) { // any verdict will do
		t.Fatalf("%s: %v\n%s", program, err, out[max(0, len(out)-2000):])
	}
	usage := cmd.ProcessState.SysUsage().(*syscall.Rusage)
	unit := int64(1024)
	if runtime.GOOS == "darwin" {
		unit = 1
	}
	return cost{time.Since(begun), cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), int64(usage.Maxrss) * unit}
}
