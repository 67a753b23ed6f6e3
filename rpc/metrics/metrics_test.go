package metrics_test

import (
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/chain/schnorr"
	"cairn/daemon"
	"cairn/p2p"
	"cairn/rpc"
	"cairn/store"
	"cairn/test/testenv"
	"cairn/test/testfile"
)

// node is a daemon that has counted at least one of everything that it counts.
func node(t *testing.T) prometheus.Gatherer {
	t.Helper()
	key, err := p2p.NewKey()
	if err != nil {
		t.Fatal(err)
	}
	p := chain.Regtest()
	voter, err := schnorr.NewPrivateKey([32]byte{31: 1})
	if err != nil {
		t.Fatal(err)
	}
	p.Validators = &chain.Validators{Depth: 2, Epoch: 2000, Members: []chain.Validator{{Name: "ann", Key: voter.Public()}}}
	p.Genesis = chain.NewGenesis(1_700_000_000, p.Easiest, p.Validators.Memo(), nil)
	chaintest.Mine(p, p.Genesis)
	if p, err = chain.NewParams(p); err != nil {
		t.Fatal(err)
	}
	disk, err := store.Open(store.Config{Dir: t.TempDir(), Params: p})
	if err != nil {
		t.Fatal(err)
	}
	d, err := daemon.New(daemon.Config{
		Params: p, Store: disk, Pay: new(chaintest.Address(9)), Threads: 1, Votes: t.TempDir(),
		Network: p2p.Config{Key: key, Listen: []string{"/ip4/127.0.0.1/tcp/0"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		d.Close()
		if err := disk.Close(); err != nil {
			t.Error(err)
		}
	})
	return d.Metrics()
}

// Of what has labels that only events bring, a quiet node shows nothing yet.
var eventful = map[string]bool{
	"cairn_verdicts_total": true, "cairn_validation_seconds": true, "cairn_mempool_changes_total": true, "cairn_network_bytes_total": true,
	"cairn_chain_landmark": true, "cairn_stall": true,
}

var named = regexp.MustCompile(`\b(?:cairn|go|process|libp2p)_[a-z0-9_]+`)

// The dashboard and the alerts refer only to metrics that exist.
func TestDashboardAndAlertsUseExistingMetrics(t *testing.T) {
	families, err := node(t).Gather()
	if err != nil {
		t.Fatal(err)
	}
	there := map[string]bool{}
	for _, f := range families {
		there[f.GetName()] = true
	}
	exprs := append(dashboard(t), testfile.Text(t, "rules/cairn.yml"))
	asked := 0
	for _, expr := range exprs {
		for _, name := range named.FindAllString(expr, -1) {
			asked++
			for _, suffix := range []string{"_bucket", "_sum", "_count"} {
				if base, ok := strings.CutSuffix(name, suffix); ok && (there[base] || eventful[base]) {
					name = base
				}
			}
			if !there[name] && !eventful[name] {
				t.Errorf("nothing is called %s: %s", name, expr)
			}
		}
	}
	if asked < 30 {
		t.Errorf("only %d names were found in %d expressions", asked, len(exprs))
	}
}

func dashboard(t *testing.T) (exprs []string) {
	t.Helper()
	var d struct {
		Panels []struct{ Targets []struct{ Expr string } }
	}
	if err := json.Unmarshal(testfile.Read(t, "grafana/cairn.json"), &d); err != nil {
		t.Fatal(err)
	}
	for _, p := range d.Panels {
		for _, target := range p.Targets {
			exprs = append(exprs, target.Expr)
		}
	}
	return exprs
}

// recording is the content of rules/recorded.json: what a real Prometheus scraped from a lab during `make alerts`.
type recording struct {
	Interval int // seconds
	Series   json.RawMessage
	Phases   []struct {
		Name, Never     string
		From, To        int // seconds
		Fires, Resolved []string
	}
}

// expectations returns promtool's tests for all phases.
func (r recording) expectations() (tests []map[string]any) {
	expect := func(phase string, at int, series string, want ...any) {
		tests = append(tests, map[string]any{
			"expr": fmt.Sprintf("max(%s) # %s", series, phase), "eval_time": fmt.Sprint(at, "s"), "exp_samples": want,
		})
	}
	firing := func(names string) string { return `ALERTS{alertstate="firing", alertname=~"` + names + `"}` }
	for _, p := range r.Phases {
		for _, name := range p.Fires {
			expect(p.Name, p.To, firing(name), map[string]any{"labels": "{}", "value": 1})
		}
		for _, name := range p.Resolved {
			expect(p.Name, p.To, firing(name))
		}
		expect(p.Name, p.To, fmt.Sprintf("max_over_time(%s[%ds])", firing(p.Never), p.To-p.From))
	}
	return tests
}

func TestAlertRulesFitRecordedFaults(t *testing.T) {
	var r recording
	if err := json.Unmarshal(testfile.Read(t, "rules/recorded.json"), &r); err != nil || len(r.Phases) == 0 {
		t.Fatal("no phases: ", err)
	}
	dir, every := t.TempDir(), fmt.Sprint(r.Interval, "s")
	file, err := json.Marshal(map[string]any{ // JSON is YAML
		"rule_files": []string{"cairn.yml"}, "evaluation_interval": every,
		"tests": []map[string]any{{"interval": every, "input_series": r.Series, "promql_expr_test": r.expectations()}},
	})
	if err != nil {
		t.Fatal(err)
	}
	test := filepath.Join(dir, "test.yml")
	testfile.Write(t, test, file)
	testfile.Write(t, filepath.Join(dir, "cairn.yml"), testfile.Read(t, "rules/cairn.yml"))
	testenv.Program(t, "promtool")
	if out, err := exec.Command("promtool", "test", "rules", test).CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestAlertRulesPassPromtool(t *testing.T) {
	testenv.Program(t, "promtool")
	if out, err := exec.Command("promtool", "check", "rules", "rules/cairn.yml").CombinedOutput(); err != nil {
		t.Errorf("rules: %v\n%s", err, out)
	}
	if out, err := exec.Command("promtool", "test", "rules", "rules/cairn_test.yml").CombinedOutput(); err != nil {
		t.Errorf("unit tests of the rules: %v\n%s", err, out)
	}
	s, err := rpc.ServeMetrics("127.0.0.1:0", node(t), slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	answer, err := http.Get("http://" + s.Addr() + "/metrics")
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode != http.StatusOK {
		t.Fatalf("status %d: %v", answer.StatusCode, err)
	}
	check := exec.Command("promtool", "check", "metrics")
	check.Stdin = strings.NewReader(string(text))
	if out, err := check.CombinedOutput(); err != nil {
		t.Errorf("metrics: %v\n%s", err, out)
	}
}
