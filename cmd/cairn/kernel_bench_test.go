//go:build linux

package main_test

import (
	"flag"
	"os/exec"
	"regexp"
	"strconv"
	"syscall"
	"testing"
	"time"

	"cairn/cmd/cairn/cairntest"
	"cairn/miner"
	"cairn/miner/sha256d"
)

var cpuminer = flag.String("cpuminer", "", "path of cpuminer-opt, for BenchmarkNodeAgainstBestKernel")

// BenchmarkNodeAgainstBestKernel lets a real node mine on one thread for a minute. The node then takes turns with each
// kernel alone, and with cpuminer-opt if -cpuminer names it. The node is paused meanwhile, because a thread that is
// stopped forgets its choice of a kernel. Rates are in wall-clock time, so the machine must be idle, except for those
// per CPU-second.
func BenchmarkNodeAgainstBestKernel(b *testing.B) {
	w := &miningWorld{user: newUser(b), life: b.Context()}
	w.miner = w.start("miner", cairntest.FreePort(b), "--mine", "--threads", "1", "--hashrate", "0")
	time.Sleep(time.Minute)
	rates := map[string][]float64{}
	add := func(unit string, value float64) { rates[unit] = append(rates[unit], value) }
	for b.Loop() {
		began, hashes, cpu := time.Now(), w.hashes(), w.cpu()
		time.Sleep(5 * time.Second)
		millions := float64(w.hashes()-hashes) / 1e6
		node, perCPU := millions/time.Since(began).Seconds(), millions/(w.cpu()-cpu).Seconds()
		add("node-MH/s", node)
		w.whilePaused(func() {
			best, bestPerCPU := bestKernelRate(b)
			add("best-MH/s", best)
			add("node/best", node/best)
			add("node/best-per-cpu-s", perCPU/bestPerCPU)
			if *cpuminer != "" {
				other := cpuminerRate(b)
				add("cpuminer-MH/s", other)
				add("node/cpuminer", node/other)
			}
		})
	}
	b.ReportMetric(0, "ns/op")
	for unit, values := range rates {
		b.ReportMetric(median(values), unit)
	}
}

// whilePaused calls do while the process of the mining node is paused.
func (w *miningWorld) whilePaused(do func()) {
	signal := func(s syscall.Signal) {
		if err := w.miner.Process.Signal(s); err != nil {
			w.Fatal(err)
		}
	}
	signal(syscall.SIGSTOP)
	defer signal(syscall.SIGCONT)
	do()
}

// bestKernelRate returns the highest rate of any kernel, in millions of hashes per second and per CPU-second.
func bestKernelRate(b *testing.B) (best, perCPU float64) {
	for _, k := range sha256d.Kernels() {
		wide := 1
		if k.SearchFamily != nil {
			wide = sha256d.Width()
		}
		began, cpu := time.Now(), processTime(b)
		rate := miner.Rate(b.Context(), k, wide, 1, 500*time.Millisecond) / 1e6
		best, perCPU = max(best, rate), max(perCPU, rate*time.Since(began).Seconds()/(processTime(b)-cpu).Seconds())
	}
	return best, perCPU
}

// processTime returns the CPU time of this process.
func processTime(b *testing.B) time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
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
