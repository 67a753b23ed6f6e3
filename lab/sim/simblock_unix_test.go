//go:build unix

package sim

import (
	"bytes"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"cairn/internal/testfile"
	"cairn/internal/testproc"
)

var simBlock = flag.String("simblock", "", "folder with the source of SimBlock (github.com/dsg-titech/simblock), to race with it")

// simBlockModel is SimBlock's model as a scenario: its regions and their delays, a block every ten minutes, and the
// average number of connections that a node opens.
const simBlockModel = "nodes %d; blocks every 10m; links simblock; topology random 9; until %d blocks"

// withEvents has further lines for simBlockModel, which SimBlock cannot simulate.
const withEvents = "; at 30m node1 pays node2 5; at 30m kill node7; at 60m cut node1; at 70m heal"

// rounds is the number of runs of which a benchmark takes the median.
const rounds = 3

// TestSimulatorIsBenchmarkedAtEachSize prints the first table of the simulator in docs/performance.md.
func TestSimulatorIsBenchmarkedAtEachSize(t *testing.T) {
	if *simBlock == "" {
		t.Skip("make bench-sim SIMBLOCK=DIR runs it")
	}
	program := buildProgram(t)
	for _, c := range [][2]int{{600, 100}, {6000, 20}} {
		java, calm := buildSimBlock(t, *simBlock, c[0], c[1]), fmt.Sprintf(simBlockModel, c[0], c[1])
		theirs := func() cost {
			return measure(t, java, "java", "-cp", "classes"+string(os.PathListSeparator)+"conf", "simblock.simulator.Main")
		}
		costs := inTurns(append(simRuns(t, program, calm, calm+withEvents), theirs))
		fmt.Printf("%s\n  calm         %v\n  with events  %v\n  SimBlock     %v\n", calm, costs[0], costs[1], costs[2])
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

// TestSimulatorIsBenchmarkedBesideFaults prints the second table: the factors by which faults and traitors multiply the
// processor time.
func TestSimulatorIsBenchmarkedBesideFaults(t *testing.T) {
	if *simBlock == "" {
		t.Skip("make bench-sim SIMBLOCK=DIR runs it")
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

// buildSimBlock compiles a copy of SimBlock for the given numbers of nodes and blocks, which are constants in its
// source.
func buildSimBlock(t *testing.T, source string, nodes, blocks int) string {
	t.Helper()
	dir := t.TempDir()
	for _, made := range []string{"src", "classes", "conf", "output/graph"} {
		if err := os.MkdirAll(filepath.Join(dir, made), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	from := os.DirFS(filepath.Join(source, "simulator/src/main/java"))
	args := []string{"-nowarn", "-encoding", "UTF-8", "-d", "classes"}
	err := fs.WalkDir(from, ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".java") {
			return err
		}
		text, err := fs.ReadFile(from, path)
		if err != nil {
			return err
		}
		text = setConstant(text, "NUM_OF_NODES", nodes)
		text = setConstant(text, "END_BLOCK_HEIGHT", blocks)
		copied := filepath.Join("src", filepath.FromSlash(path))
		args = append(args, copied)
		if err := os.MkdirAll(filepath.Dir(filepath.Join(dir, copied)), 0o755); err != nil {
			return err
		}
		return os.WriteFile(filepath.Join(dir, copied), text, 0o600)
	})
	if err == nil && len(args) < 10 {
		err = fs.ErrNotExist
	}
	if err != nil {
		t.Fatalf("%s does not hold SimBlock: git clone https://github.com/dsg-titech/simblock (%v)", source, err)
	}
	testfile.Write(t, filepath.Join(dir, "conf/simulator.conf"), "")
	compiler := exec.Command("javac", args...)
	compiler.Dir = dir
	if out, err := compiler.CombinedOutput(); err != nil {
		t.Fatalf("javac, a JDK of version 11 or newer, is needed: %v\n%s", err, out)
	}
	return dir
}

func setConstant(text []byte, name string, value int) []byte {
	if !bytes.Contains(text, []byte("static final int "+name)) {
		return text
	}
	return regexp.MustCompile(`(?m)^(\s*public static final int `+name+` = )\d+;`).ReplaceAll(text, fmt.Appendf(nil, "${1}%d;", value))
}
