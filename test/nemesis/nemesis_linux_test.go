package nemesis_test

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sync/semaphore"

	"cairn/cmd/cairn/cairntest"
	"cairn/test/lab/labtest"
	"cairn/test/testenv"
	"cairn/test/testproc"
)

var (
	seedsFlag    = flag.String("seeds", "", "run these `SEEDS` on real nodes, such as 1..40 or 3,17 or u1..40, n5, b2 or t9 (root only)")
	jobsFlag     = flag.Int("jobs", 2*runtime.NumCPU(), "the number of small networks that run at the same time")
	outFlag      = flag.String("out", os.TempDir(), "keep the logs of failed seeds below this `DIRECTORY`")
	keepFlag     = flag.Bool("keep", false, "also keep the logs of seeds that pass")
	logLevelFlag = flag.String("log-level", "info", "the nodes' log level")
	pauseFlag    = flag.Duration("pause", silence, "how long a user leaves a fork alone; nodes forget a missing peer after 30m")
	ciFlag       = flag.Bool("ci", false, "skip the test without namespaces, and do not limit the times until the nodes agree")
)

// The limits for the time from a repair until all nodes agree.
const (
	medianLimit  = 10 * time.Second
	longestLimit = 30 * time.Second
)

// usersPerJob is the number of a user's seeds that run beside each job. They are idle most of the time.
const usersPerJob = 3

func TestMain(m *testing.M) {
	testproc.DefineProgramFlag()
	defer cairntest.Clean()
	testenv.Run(m)
}

func TestNemesis(t *testing.T) {
	if *seedsFlag == "" {
		t.Skip("takes minutes and root: make nemesis")
	}
	plans, err := parseSeeds(*seedsFlag)
	if err != nil {
		t.Fatal(err)
	}
	if *jobsFlag < 1 {
		t.Fatalf("-jobs %d: must be at least 1", *jobsFlag)
	}
	if *ciFlag {
		labtest.NeedNamespaces(t)
	} else if err := labtest.CheckNamespaces(); err != nil {
		t.Fatal(err)
	}
	program := cairntest.Program(t)
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	total := summary{claims: map[string]int{}, outcomes: map[string]int{}, failed: map[string][]string{}}
	var running sync.WaitGroup
	networks, users := semaphore.NewWeighted(int64(*jobsFlag)), semaphore.NewWeighted(int64(usersPerJob**jobsFlag))
	for _, p := range plans {
		jobs, weight := networks, int64(min(max(len(p.Power)/4, 1), *jobsFlag)) // on an overloaded machine, repairs take too long
		if p.User || p.isNamed() || p.isTerm() {
			jobs = users
		}
		if jobs.Acquire(ctx, weight) != nil {
			break
		}
		running.Go(func() {
			defer jobs.Release(weight)
			t.Run("seed"+p.label(), func(t *testing.T) { runPlan(ctx, t, p, program, &total) })
		})
		pause(ctx, 2*time.Second) // starting a network costs more CPU time than running it
	}
	running.Wait()
	total.print(t)
}

// parseSeeds reads a list such as 1..40,77,u1..5,n3, and draws the plan of each seed.
func parseSeeds(text string) (plans []plan, err error) {
	for part := range strings.SplitSeq(text, ",") {
		part = strings.TrimSpace(part)
		prefix, draw := "", drawPlan
		switch {
		case strings.HasPrefix(part, userPrefix):
			prefix, draw = userPrefix, drawUserPlan
		case strings.HasPrefix(part, namedPrefix):
			prefix, draw = namedPrefix, drawNamedPlan
		case strings.HasPrefix(part, bridgePrefix):
			prefix, draw = bridgePrefix, drawBridgePlan
		case strings.HasPrefix(part, termPrefix):
			prefix, draw = termPrefix, drawTermPlan
		}
		from, to, isRange := strings.Cut(part[len(prefix):], "..")
		if !isRange {
			to = from
		}
		first, err1 := strconv.ParseUint(from, 10, 20)
		last, err2 := strconv.ParseUint(strings.TrimPrefix(to, prefix), 10, 20)
		if err1 != nil || err2 != nil || first > last {
			return nil, fmt.Errorf("seeds %q: write numbers below a million or ranges, such as 7 or 1..40 or 3,17 or u1..40 or n5", text)
		}
		for seed := first; seed <= last; seed++ {
			plans = append(plans, draw(seed))
		}
	}
	return plans, nil
}

func runPlan(ctx context.Context, t *testing.T, p plan, program string, total *summary) {
	r := &run{t: t, ctx: ctx, plan: p, began: time.Now()}
	r.history = history{Miners: p.Miners, User: p.User, Blocks: map[string]block{}}
	r.must(os.MkdirAll(*outFlag, 0o755))
	logs, err := os.MkdirTemp(*outFlag, "nemesis-seed"+p.label()+"-")
	r.must(err)
	r.logs = logs
	t.Cleanup(func() { r.conclude(total) }) // runs after the nodes have ended
	r.note(r.plan.String())
	switch {
	case p.isNamed():
		r.playNamed(program)
	case p.User:
		r.playUser(program)
	case p.Bridge:
		r.playBridge(program)
	case p.isTerm():
		r.playTerm(program)
	default:
		r.setUp(program)
		r.play()
	}
}

// conclude checks the history, and reports the first violation with each title.
func (r *run) conclude(total *summary) {
	if r.ctx.Err() != nil {
		_ = os.RemoveAll(r.logs)
		return
	}
	result := check(&r.history)
	var rules []string
	for _, v := range result.Violations {
		r.note(v.title() + ", " + v.String())
		if !slices.Contains(rules, v.title()) {
			rules = append(rules, v.title())
			r.t.Errorf("%s, %v", v.title(), v)
		}
	}
	slow := slices.ContainsFunc(r.history.Repairs, func(p repair) bool { return p.Took > longestLimit && !*ciFlag })
	total.commands.Add(r.commands.Load())
	total.add(&r.plan, rules, &result, &r.history)
	if r.plan.isNamed() {
		r.t.Logf("seed %s: %s", r.plan.label(), describeOutcomes(result.Outcomes))
	}
	if !r.t.Failed() && !slow && !*keepFlag {
		_ = os.RemoveAll(r.logs)
		return
	}
	text, err := json.MarshalIndent(&r.history, "", " ")
	r.must(err)
	r.must(os.WriteFile(filepath.Join(r.logs, "history.json"), text, 0o644))
	r.t.Logf("seed %s: %v\nlogs and history: %s\nrepeat: %s", r.plan.label(), &r.plan, r.logs, repeatCommand(r.plan.label()))
}

func repeatCommand(seed string) string {
	command := "make nemesis SEEDS=" + seed
	if testproc.Program != "" {
		command += fmt.Sprintf(" PROGRAM=%q", testproc.Program)
	}
	return command
}

// note appends to the run's own log, with the time of day for comparison with the nodes' logs.
func (r *run) note(text string) {
	log, err := os.OpenFile(filepath.Join(r.logs, "nemesis.log"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	r.must(err)
	defer log.Close()
	fmt.Fprintf(log, "%s %5.1f s  %s\n", time.Now().Format("15:04:05.000"), r.now().Seconds(), text)
}

// A summary adds up the results of all seeds.
type summary struct {
	commands atomic.Int64

	mu       sync.Mutex
	claims   map[string]int
	outcomes map[string]int
	cutShort []string            // the named seeds that have ended before their plans, and so lack outcomes
	failed   map[string][]string // the seeds with each title of a violation
	repairs  []repair
}

func (s *summary) add(p *plan, violated []string, r *report, h *history) {
	s.mu.Lock()
	defer s.mu.Unlock()
	seed := p.label()
	if p.isNamed() && !h.Finished {
		s.cutShort = append(s.cutShort, seed)
	}
	for result, n := range r.Outcomes {
		s.outcomes[result] += n
	}
	for kind, n := range r.Claims {
		s.claims[kind] += n
	}
	for _, rule := range violated {
		s.failed[rule] = append(s.failed[rule], seed)
	}
	for _, repair := range h.Repairs {
		repair.After = fmt.Sprintf("seed %s, %s", seed, repair.After)
		s.repairs = append(s.repairs, repair)
	}
}

func (s *summary) print(t *testing.T) {
	t.Logf("%5d commands", s.commands.Load())
	for _, kind := range slices.Sorted(maps.Keys(s.claims)) {
		t.Logf("%5d claims that something %s", s.claims[kind], kind)
	}
	for _, result := range slices.Sorted(maps.Keys(s.outcomes)) {
		t.Logf("%5d payments %s", s.outcomes[result], result)
	}
	if len(s.outcomes) > 0 {
		t.Logf("all seeds: %s; seeds that ended early: %v", describeOutcomes(s.outcomes), s.cutShort)
	}
	for _, rule := range slices.Sorted(maps.Keys(s.failed)) {
		t.Errorf("%s: seeds %s", rule, strings.Join(s.failed[rule], ","))
	}
	if len(s.repairs) == 0 {
		return
	}
	if s.claims[confirmed] == 0 || s.claims[lowRisk] == 0 {
		t.Error("no wait succeeded, or no command showed a low risk, so the answers prove nothing")
	}
	median, longest := medianAndLongest(s.repairs)
	t.Logf("from %d repairs until all nodes agreed: median %.1f s, maximum %.1f s (%s)",
		len(s.repairs), median.Seconds(), longest.Took.Seconds(), longest.After)
	if *ciFlag {
		return
	}
	if median > medianLimit {
		t.Errorf("the median exceeds %v", medianLimit)
	}
	for _, p := range s.repairs {
		if p.Took > longestLimit {
			t.Errorf("%.1f s exceed %v: %s", p.Took.Seconds(), longestLimit, p.After)
		}
	}
}
