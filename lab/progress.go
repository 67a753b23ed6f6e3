package lab

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"cairn/lab/judge"
	"cairn/lab/scenario"
)

// Progress describes the progress of a scenario to the lab's page.
type Progress struct {
	Title  string        `json:"title"`
	Zero   int64         `json:"zero"`  // start of the scenario, in ms since 1970
	Until  int64         `json:"until"` // end of the scenario, in ms since 1970
	Next   *Planned      `json:"next,omitempty"`
	Claims []Expectation `json:"claims"`
	Ended  bool          `json:"ended"`            // whether the run has ended, and its nodes have stopped
	Report string        `json:"report,omitempty"` // path of the report, which has replaced the page; "" until the report is available
}

// Planned is the scenario's next event.
type Planned struct {
	At   int64  `json:"at"`
	Text string `json:"text"`
}

// Expectation is an `expect` statement of the scenario, with its current verdict.
type Expectation struct {
	Text    string        `json:"text"`
	When    string        `json:"when"`
	Verdict judge.Verdict `json:"verdict"`
	Detail  string        `json:"detail,omitempty"`
}

// judgeInterval is the minimum time between two evaluations of the claims in a running scenario. If an evaluation
// takes long, the next one starts later, so that evaluations use at most a tenth of one core.
const judgeInterval = 3 * time.Second

// liveScenario is the scenario that a lab is running.
type liveScenario struct {
	lab  *Lab
	plan *scenario.Scenario
	zero time.Time

	mu     sync.Mutex
	claims []Expectation
	next   time.Time // earliest time at which to evaluate the claims again
}

func newLiveScenario(l *Lab, s *scenario.Scenario, zero time.Time) *liveScenario {
	d := &liveScenario{lab: l, plan: s, zero: zero, next: zero.Add(judgeInterval)}
	for _, c := range s.Claims {
		d.claims = append(d.claims, Expectation{Text: c.Condition, When: c.When, Verdict: judge.Open})
	}
	return d
}

// currentProgress returns the current state of the scenario. If the verdicts of the claims are outdated, it starts a
// new evaluation in the background.
func (s *liveScenario) currentProgress(now time.Time) *Progress {
	s.mu.Lock()
	defer s.mu.Unlock()
	if now.After(s.next) {
		// Prevents a second evaluation while this one is running; updateVerdicts sets the actual time when it has finished.
		s.next = now.Add(time.Hour)
		go s.updateVerdicts(now)
	}
	p := &Progress{
		Title: s.plan.Title, Zero: s.zero.UnixMilli(), Until: s.zero.Add(s.plan.Until).UnixMilli(), Claims: slices.Clone(s.claims),
	}
	for i := range s.plan.Events {
		if at := s.zero.Add(s.plan.Events[i].At); at.After(now) {
			p.Next = &Planned{at.UnixMilli(), s.plan.Events[i].Text}
			break
		}
	}
	return p
}

// updateVerdicts evaluates the claims from the histories up to the given time, and stores the verdicts. If a history
// cannot be read, the verdicts stay unchanged; the final report of the run returns the error.
func (s *liveScenario) updateVerdicts(now time.Time) {
	r, err := s.judgeHistories(now)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.next = time.Now().Add(max(judgeInterval, 10*time.Since(now)))
	if err != nil {
		return
	}
	s.claims = s.claims[:0:0]
	for _, c := range r.Checks {
		if c.Kind == judge.OfClaim {
			s.claims = append(s.claims, Expectation{Text: c.Condition, When: c.When, Verdict: c.Verdict, Detail: c.Detail})
		}
	}
}

func (s *liveScenario) judgeHistories(now time.Time) (*judge.Report, error) {
	j := &judge.Judge{Now: now.UnixMilli()}
	if err := readFile(filepath.Join(s.lab.Dir, HistoryFile), j.Lab); err != nil {
		return nil, err
	}
	for _, n := range s.lab.Nodes {
		if err := readFile(filepath.Join(n.Dir, NodeHistory), func(r io.Reader) error { return j.Node(n.Name, r) }); err != nil {
			return nil, err
		}
	}
	return j.Report()
}

func readFile(path string, read func(io.Reader) error) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	return read(f)
}
