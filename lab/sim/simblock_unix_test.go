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

// Further lines for simBlockModel, which SimBlock cannot simulate.
const (
	withPayment = "; at 30m node1 pays node2 5"
	withKill    = "; at 30m kill node7"
	withCut     = "; at 60m cut node1; at 70m heal"
)

// Numbers of runs of which a benchmark takes the median. The time of a run under a second varies most.
const (
	rounds      = 3
	shortRounds = 15
)

// TestSimulatorIsBenchmarkedWithSlowBlocks measures what events, more blocks and more nodes add to SimBlock's model.
func TestSimulatorIsBenchmarkedWithSlowBlocks(t *testing.T) {
	if *simBlock == "" {
		t.Skip("make bench-sim runs it")
	}
	program, calm := buildProgram(t), fmt.Sprintf(simBlockModel, 600, 30)
	compareCosts(t, program, rounds, calm, calm+withPayment, calm+withKill, calm+withCut, calm+"; at 60m cut node1; at 240m heal")
	const all = simBlockModel + withPayment + withKill + withCut
	compareCosts(t, program, rounds, fmt.Sprintf(all, 600, 30), fmt.Sprintf(all, 600, 300), fmt.Sprintf(all, 6000, 30))
}

// TestSimulatorIsBenchmarkedBesideFaults measures what lasting faults, and traitors with 30 % of the hash rate, add to
// SimBlock's model.
func TestSimulatorIsBenchmarkedBesideFaults(t *testing.T) {
	if *simBlock == "" {
		t.Skip("make bench-sim runs it")
	}
	const turn = "power node1 42; at 0s turn node1 "
	program, calm := buildProgram(t), fmt.Sprintf(simBlockModel, 100, 30)
	var slower []string
	texts := []string{calm}
	for _, fault := range []string{
		"pause node7", turn + "selfish", "slow all > all by 100ms", turn + "eclipsing node2", "lose 1%", turn + "withholding",
	} {
		texts = append(texts, calm+"; at 0s "+fault)
		slower = append(slower, strings.Replace(calm, "10m", "100m", 1)+"; at 0s "+fault)
	}
	compareCosts(t, program, shortRounds, append(texts, slower...)...)
	compareCosts(t, program, rounds, fmt.Sprintf(simBlockModel, 600, 1008)+"; at 0s power node1 257; at 0s turn node1 selfish")
}

// compareCosts runs scenarios in turn, and prints the cost of each, with its processor time divided by the first's.
func compareCosts(t *testing.T, program string, turns int, texts ...string) {
	costs := make([][]cost, len(texts))
	for range turns {
		for i, text := range texts {
			costs[i] = append(costs[i], measureSimRun(t, program, text))
		}
	}
	for i, text := range texts {
		c := median(costs[i])
		fmt.Printf("%s\n  %v, ratio %.1f\n", text, c, ratio(c.processor, median(costs[0]).processor))
	}
}

// TestSimulatorIsBenchmarkedAgainstSimBlock runs SimBlock and `cairn sim run` in turn. `make bench-sim` calls it.
func TestSimulatorIsBenchmarkedAgainstSimBlock(t *testing.T) {
	if *simBlock == "" {
		t.Skip("make bench-sim SIMBLOCK=DIR races with SimBlock")
	}
	program := buildProgram(t)
	for _, c := range [][2]int{{600, 100}, {6000, 20}} {
		java := buildSimBlock(t, *simBlock, c[0], c[1])
		var theirs, ours, eventful []cost
		for range rounds {
			theirs = append(theirs, measure(t, java, "java", "-cp", "classes"+string(os.PathListSeparator)+"conf", "simblock.simulator.Main"))
			ours = append(ours, measureSimRun(t, program, fmt.Sprintf(simBlockModel, c[0], c[1])))
			eventful = append(eventful, measureSimRun(t, program, fmt.Sprintf(simBlockModel+withPayment+withKill, c[0], c[1])))
		}
		a, b := median(theirs), median(ours)
		fmt.Printf("%d nodes x %d blocks, median of %d:\n  SimBlock  %v\n  Cairn     %v\n  SimBlock / Cairn: "+
			"time %.1f, processor %.1f, memory %.1f\n",
			c[0], c[1], rounds, a, b, ratio(a.elapsed, b.elapsed), ratio(a.processor, b.processor), ratio(a.memory, b.memory))
		fmt.Printf("  Cairn with a payment and a kill  %v\n", median(eventful))
	}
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

func ratio[N time.Duration | int64](a, b N) float64 { return float64(a) / float64(b) }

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
