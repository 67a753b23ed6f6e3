//go:build linux

package cli_test

import (
	"cmp"
	"flag"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"cairn/miner"
	"cairn/miner/sha256d"
	"cairn/test/testproc"
)

var cpuminer = flag.String("cpuminer", "", "path of cpuminer-opt, for BenchmarkNodeAgainstBestKernel")

// BenchmarkNodeAgainstBestKernel lets a real node mine on one thread for a minute. The node then takes short turns with
// each kernel alone, because the speed of a shared core changes within seconds. If -cpuminer names cpuminer-opt, that
// runs after each round. Rates are in wall-clock time, so the machine must be idle, except for those per CPU-second.
//
// On an Intel Ice Lake at 3.3 GHz, sixteen hashes of "avx512x2 family" need 2,418 vector operations, and the core
// performs two per cycle. That allows 43.5 million nonces per second, of which the kernel reaches 95 %.
func BenchmarkNodeAgainstBestKernel(b *testing.B) {
	w := &miningWorld{user: newUser(b), life: b.Context()}
	w.miner = w.start("miner", "--mine", "--threads", "1", "--hashrate", "0")
	time.Sleep(time.Minute)
	rates := map[string][]float64{}
	add := func(unit string, value float64) { rates[unit] = append(rates[unit], value) }
	for b.Loop() {
		node, best := w.takeTurns(b)
		add("node-MH/s", node.perSecond())
		add("best-MH/s", best.perSecond())
		add("node/best", node.perSecond()/best.perSecond())
		add("node/best-per-cpu-s", node.perCPUSecond()/best.perCPUSecond())
		if *cpuminer != "" {
			w.whilePaused(func() {
				other := cpuminerRate(b)
				add("cpuminer-MH/s", other)
				add("node/cpuminer", node.perSecond()/other)
			})
		}
	}
	b.ReportMetric(0, "ns/op")
	for unit, values := range rates {
		b.ReportMetric(testproc.Median(values), unit)
	}
}

// hashing is a number of hashes, in millions, and the time that they took.
type hashing struct {
	millions  float64
	wall, cpu time.Duration
}

func (h hashing) perSecond() float64    { return h.millions / h.wall.Seconds() }
func (h hashing) perCPUSecond() float64 { return h.millions / h.cpu.Seconds() }

// takeTurns returns the totals of the node and of the fastest kernel, after 20 turns of each.
func (w *miningWorld) takeTurns(b *testing.B) (node, best hashing) {
	kernels := sha256d.Kernels()
	totals := make([]hashing, len(kernels))
	hashes, cpu, began, paused := w.hashes(), w.cpu(), time.Now(), time.Duration(0)
	for range 20 {
		time.Sleep(200 * time.Millisecond)
		paused += w.whilePaused(func() {
			for i, k := range kernels {
				totals[i].run(b, k)
			}
		})
	}
	node = hashing{float64(w.hashes()-hashes) / 1e6, time.Since(began) - paused, w.cpu() - cpu}
	return node, slices.MaxFunc(totals, func(x, y hashing) int { return cmp.Compare(x.perCPUSecond(), y.perCPUSecond()) })
}

// run adds a turn of a kernel, in its fastest form.
func (h *hashing) run(b *testing.B, k sha256d.Kernel) {
	wide := 1
	if k.SearchFamily != nil {
		wide = sha256d.Width()
	}
	began, cpu := time.Now(), cpuTime(b, syscall.RUSAGE_SELF)
	rate := miner.Rate(b.Context(), k, wide, 1, 50*time.Millisecond)
	wall := time.Since(began)
	h.millions, h.wall, h.cpu = h.millions+rate*wall.Seconds()/1e6, h.wall+wall, h.cpu+cpuTime(b, syscall.RUSAGE_SELF)-cpu
}

// whilePaused calls do while the process of the mining node is paused, and returns how long that took. Turning the
// miner off instead would make its thread forget which kernel is the fastest.
func (w *miningWorld) whilePaused(do func()) time.Duration {
	w.miner.Process.Signal(syscall.SIGSTOP)
	defer w.miner.Process.Signal(syscall.SIGCONT)
	began := time.Now()
	do()
	return time.Since(began)
}

// cpuminerRate returns the rate that cpuminer-opt reports for one thread of normal priority, in millions of hashes per
// second.
func cpuminerRate(b *testing.B) float64 {
	out, err := exec.CommandContext(b.Context(), *cpuminer,
		"-a", "sha256d", "--benchmark", "-t", "1", "--cpu-priority", "2", "--time-limit", "6", "--no-color").CombinedOutput()
	found := regexp.MustCompile(`Benchmark: ([0-9.]+) ([kM])H/s`).FindStringSubmatch(string(out))
	if err != nil || found == nil {
		b.Fatalf("%s reported no rate: %v\n%s", *cpuminer, err, out)
	}
	rate, err := strconv.ParseFloat(found[1], 64)
	if err != nil {
		b.Fatal(err)
	}
	if found[2] == "k" {
		return rate / 1000
	}
	return rate
}
