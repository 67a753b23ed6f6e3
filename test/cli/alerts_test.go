//go:build unix

package cli_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"cairn/test/testfile"
	"cairn/test/testproc"
)

var (
	alertsFlag   = flag.Bool("alerts", false, "inject faults into a lab that a real Prometheus scrapes")
	recordAlerts = flag.Bool("record-alerts", false, "with -alerts, also record the series with which promtool tests the rules")
)

const (
	rulesFolder = "../../rpc/metrics/rules"
	scrapeEvery = 15 // seconds
)

// phase is a period with one fault. Its exported fields are recorded.
type phase struct {
	Name     string   `json:"name"`
	From     int64    `json:"from"` // seconds since the start of the recording
	To       int64    `json:"to"`
	Fires    []string `json:"fires"`    // alerts that fire at the end
	Resolved []string `json:"resolved"` // alerts that do not fire at the end
	Never    string   `json:"never"`    // pattern for the alerts that do not fire at any time
	commands []string
	lasts    time.Duration // minimum duration
}

func alertPhases() []phase {
	const traitors = "CairnValidatorConvicted|CairnFinalityHalted"
	return []phase{
		{Name: "calm", lasts: 10 * time.Minute, Never: "Cairn.*"},
		{
			Name: "a split of two and two", commands: []string{"cut node1 node2 | node3 node4"},
			Fires: []string{"CairnSplit", "CairnFinalityStalled"}, Never: traitors,
		},
		{
			Name: "the heal", commands: []string{"heal"}, Fires: []string{"CairnDeepReorganisation"},
			Resolved: []string{"CairnSplit", "CairnFinalityStalled", "CairnValidatorNotVoting"}, Never: traitors,
		},
		{
			Name: "a node hangs", commands: []string{"pause node4"}, lasts: 3 * time.Minute,
			Fires: []string{"CairnValidatorNotVoting"}, Never: "CairnSplit|CairnClockOff|" + traitors,
		},
		{
			Name: "a clock is wrong", commands: []string{"resume node4", "skew node4 by +2500ms"},
			Fires: []string{"CairnClockOff", "CairnValidatorNotVoting"}, Never: "CairnSplit|" + traitors,
		},
		{
			Name: "two traitors bridge a cut", lasts: 45 * time.Second,
			commands: []string{"skew node4 by 0s", "turn node3 double-voting", "turn node4 double-voting", "cut node1 | node2"},
		},
		{Name: "the evidence meets", commands: []string{"heal"}, Fires: strings.Split(traitors, "|")},
	}
}

// prometheus is a server on loopback.
type prometheus struct {
	*user
	address string
}

// startPrometheus starts a server with Cairn's rules that scrapes the nodes of a lab.
func startPrometheus(u *user, nodes []labNode) prometheus {
	type object = map[string]any
	var jobs []object
	for _, n := range nodes {
		name, password := testproc.Cookie(u, n.Dir)
		jobs = append(jobs, object{
			"job_name": n.Name, "basic_auth": object{"username": name, "password": password},
			"static_configs": []object{{"targets": []string{n.RPC}, "labels": object{"instance": n.Name, "job": "cairn"}}},
		})
	}
	rules, _ := filepath.Abs(filepath.Join(rulesFolder, "cairn.yml")) // Prometheus reports a wrong path
	every, config := fmt.Sprint(scrapeEvery, "s"), u.path("prometheus.yml")
	writeJSON(u, config, object{
		"global": object{"scrape_interval": every, "evaluation_interval": every}, "rule_files": []string{rules}, "scrape_configs": jobs,
	})
	p := prometheus{u, "127.0.0.1:" + testproc.FreePort(u)}
	testproc.Background(u, exec.Command("prometheus",
		"--config.file", config, "--storage.tsdb.path", u.path("series"), "--web.listen-address", p.address))
	u.until("Prometheus has scraped all nodes", func() bool {
		found, _ := p.query("query", url.Values{"query": {"cairn_chain_height"}})
		return len(found) == len(nodes)
	})
	return p
}

func writeJSON(u *user, path string, v any) {
	text, err := json.MarshalIndent(v, "", " ")
	if err != nil {
		u.Fatal(err)
	}
	testfile.Write(u, path, string(text)+"\n")
}

// series is a result of a query.
type series struct {
	Metric map[string]string
	Values [][2]json.Number // time and value
}

func (p prometheus) query(endpoint string, args url.Values) ([]series, error) {
	answer, err := http.PostForm("http://"+p.address+"/api/v1/"+endpoint, args)
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%v: %s", args, answer.Status)
	}
	var body struct{ Data struct{ Result []series } }
	err = json.NewDecoder(answer.Body).Decode(&body)
	return body.Data.Result, err
}

// watch polls the alerts until the phase has had its effect, which may take three minutes.
func (p prometheus) watch(ph phase) {
	start, never, seen := time.Now(), regexp.MustCompile("^("+ph.Never+")$"), map[string]bool{}
	for ; ; time.Sleep(time.Second) {
		alerts, err := p.query("query", url.Values{"query": {`ALERTS{alertstate="firing"}`}})
		if err != nil {
			p.Fatal(err)
		}
		firing := map[string]bool{}
		for _, a := range alerts {
			name := a.Metric["alertname"]
			if never.MatchString(name) {
				p.Fatalf("%s: %v fires", ph.Name, a.Metric)
			}
			if !seen[name] {
				p.Logf("%s: %s fires after %.0f s", ph.Name, name, time.Since(start).Seconds())
			}
			firing[name], seen[name] = true, true
		}
		pending := slices.ContainsFunc(ph.Fires, func(name string) bool { return !firing[name] }) ||
			slices.ContainsFunc(ph.Resolved, func(name string) bool { return firing[name] })
		switch {
		case pending && time.Since(start) > 3*time.Minute:
			p.Fatalf("%s: after three minutes, the alerts are %v", ph.Name, firing)
		case !pending && time.Since(start) >= ph.lasts:
			time.Sleep(2 * scrapeEvery * time.Second) // promtool evaluates the rules at other moments
			return
		}
	}
}

// record returns all series that the rules use, in promtool's notation. Its clock starts at 0.
func (p prometheus) record(start, end int64) (list []map[string]string) {
	names := regexp.MustCompile(`cairn_\w+`).FindAllString(testfile.Text(p, filepath.Join(rulesFolder, "cairn.yml")), -1)
	found, err := p.query("query_range", url.Values{
		"query": {`{__name__=~"` + strings.Join(names, "|") + `", le=~"|6|6.0"}`},
		"start": {fmt.Sprint(start)}, "end": {fmt.Sprint(end)}, "step": {fmt.Sprint(scrapeEvery)},
	})
	if err != nil {
		p.Fatal(err)
	}
	for _, s := range found {
		name, labels := s.Metric["__name__"], []string{}
		for _, label := range slices.Sorted(maps.Keys(s.Metric))[1:] {
			labels = append(labels, label+"='"+s.Metric[label]+"'")
		}
		values := slices.Repeat([]string{"_"}, int(end-start)/scrapeEvery+2)
		for _, sample := range s.Values {
			at, _ := sample[0].Int64()
			value, _ := sample[1].Float64()
			if strings.HasSuffix(name, "_timestamp_seconds") {
				value -= float64(start)
			}
			i := (at - start) / scrapeEvery
			values[i], values[i+1] = strconv.FormatFloat(value, 'f', -1, 64), "stale"
		}
		list = append(list, map[string]string{"series": name + "{" + strings.Join(labels, ",") + "}", "values": abbreviate(values)})
	}
	return list
}

// abbreviate joins values, and uses promtool's notation for repetitions.
func abbreviate(values []string) string {
	var words []string
	for len(values) > 0 {
		n := 1
		for n < len(values) && values[n] == values[0] {
			n++
		}
		switch {
		case n == 1:
			words = append(words, values[0])
		case values[0] == "_":
			words = append(words, fmt.Sprintf("_x%d", n))
		default:
			words = append(words, fmt.Sprintf("%s+0x%d", values[0], n-1))
		}
		values = values[n:]
	}
	return strings.Join(words, " ")
}

func TestAlertsFireInRealPrometheus(t *testing.T) {
	if !*alertsFlag {
		t.Skip("takes 25 minutes: make alerts")
	}
	u := newUser(t)
	dir := u.path("lab")
	u.background("lab", "up", "--validators", "4", "--no-watch", "--hashrate", "20k", "--dir", dir)
	u.until("the lab has blocks", func() bool { return u.try("lab", "status", "--dir", dir).Code == 0 && u.nodes(dir)[0].Height > 3 })
	p, phases := startPrometheus(u, u.nodes(dir)), alertPhases()
	start := time.Now().Unix()
	for i, ph := range phases {
		for _, command := range ph.commands {
			u.run(slices.Concat([]string{"lab"}, strings.Fields(command), []string{"--dir", dir})...)
		}
		phases[i].From = time.Now().Unix() - start
		p.watch(ph)
		phases[i].To = time.Now().Unix() - start
		if *recordAlerts { // after each phase, so that a failure leaves the series that led to it
			recording := map[string]any{"interval": scrapeEvery, "phases": phases[:i+1], "series": p.record(start, time.Now().Unix())}
			writeJSON(u, filepath.Join(rulesFolder, "recorded.json"), recording)
		}
	}
}
