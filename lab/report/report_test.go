package report_test

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"cairn/lab/judge"
	"cairn/lab/report"
	"cairn/lab/scenario"
	"cairn/lab/sim"
	"cairn/test/testfile"
)

const hostile = `</script><script>alert(1)</script><!--`

// recording is the part of the page's data that the tests read.
type recording struct {
	Txs []struct {
		Tx struct {
			Memo string `json:"memo_text"`
		} `json:"tx"`
		Took [][2]int64 `json:"took"`
	} `json:"txs"`
	Run struct {
		TimeToConfirm  string `json:"time_to_confirm"`
		ConfirmedDepth int64  `json:"confirmed_depth"`

		Title   string        `json:"title"`
		Command string        `json:"command"`
		Save    string        `json:"save_as"`
		Scores  []judge.Score `json:"nodes"`
		Cuts    []struct{ At, Until int64 }
	} `json:"run"`
}

var held = regexp.MustCompile(`(?s)<script type="application/json" id="recording">(.*?)</script>`)

// play simulates a scenario and writes its report.
func play(t *testing.T, text string) (base string, r *recording) {
	t.Helper()
	s, err := scenario.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	played, err := sim.Play(t.Context().Err, s, sim.Run{Seed: 7})
	if err != nil {
		t.Fatal(err)
	}
	base = filepath.Join(t.TempDir(), "run")
	run := report.Run{Report: played.Report, Version: "1", Simulated: true}
	if err := run.Write(base + report.HTML); err != nil {
		t.Fatal(err)
	}
	page := testfile.Read(t, base+report.HTML)
	if err := json.Unmarshal(held.FindSubmatch(page)[1], &r); err != nil {
		t.Fatal(err)
	}
	return base, r
}

func TestReportGivesPageTheScenariosDepth(t *testing.T) {
	for statement, want := range map[string]int64{"": 6, "confirmed 20 deep\n": 20} {
		if _, r := play(t, "nodes ann ben\nuntil 5s\n"+statement); r.Run.ConfirmedDepth != want {
			t.Errorf("%q: the depth is %d, want %d", statement, r.Run.ConfirmedDepth, want)
		}
	}
}

func TestReportDescribesRun(t *testing.T) {
	text, err := scenario.Text("partition")
	if err != nil {
		t.Fatal(err)
	}
	base, r := play(t, text)
	if want := "cairn sim run partition --seeds 7"; r.Run.Command != want || r.Run.Save != "" {
		t.Errorf("the run is repeated by %q, want %q", r.Run.Command, want)
	}
	if len(r.Run.Cuts) != 1 || r.Run.Cuts[0].Until-r.Run.Cuts[0].At != 55_000 {
		t.Errorf("cuts: %+v", r.Run.Cuts)
	}
	names := map[string]bool{}
	for _, p := range r.Txs {
		names[p.Tx.Memo] = true
		if len(p.Took) == 0 {
			t.Errorf("%s reached no other node", p.Tx.Memo)
		}
	}
	if len(names) != 3 || !names["EARLY"] || !names["LEFT"] || !names["RIGHT"] {
		t.Errorf("want the scenario's three named payments, got %v", names)
	}
	table := testfile.Read(t, base+report.CSV)
	rows, err := csv.NewReader(bytes.NewReader(table)).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	found, lasted := 0, 0
	for _, s := range r.Run.Scores {
		found, lasted = found+s.Found, lasted+s.Blocks
	}
	if best := bytes.Count(table, []byte(",true,")); len(rows)-1 != found || best != lasted || found == lasted {
		t.Errorf("%d blocks in the table, %d on the best chain; by the scores %d and %d", len(rows)-1, best, found, lasted)
	}
}

func TestReportHasTableOfPayments(t *testing.T) {
	base, r := play(t, "nodes ann ben\nuntil 40s\nat 1s ann pays ben 1 as A\nat 2s ann pays ben 2 as B with the coin of A\n"+
		"at 35s cut ann\nat 39999ms ben pays ann 1\n")
	want := `^name,payment,payer,payee,sent_s,in_block_s,deep_on_payee_s,deep_on_all_s,undone_depth,fate,deep_on_first_s
A,[0-9a-f]{64},ann,ben,1\.000(,\d+\.\d{3}){3},0,confirmed,\d+\.\d{3}
B,,ann,ben,,,,,0,refused,
,[0-9a-f]{64},ben,ann,39\.999,,,,0,undecided,
$`
	if table := testfile.Text(t, base+report.Payments); !regexp.MustCompile(want).MatchString(table) {
		t.Errorf("the table is:\n%s", table)
	}
	if got := r.Run.TimeToConfirm; !strings.HasSuffix(got, "until 6 deep on all nodes; not counted: 1 undecided, 1 refused") {
		t.Errorf("the time to confirm is %q", got)
	}
}

func TestScenarioTextIsHTMLEscaped(t *testing.T) {
	base, r := play(t, "title "+hostile+"\nnodes ann ben\nuntil 20s\nat 1s ann pays ben 1 as X\n")
	if r.Run.Title != hostile || r.Run.Save == "" || !strings.Contains(r.Run.Command, r.Run.Save) {
		t.Errorf("title %q, command %q, to be saved as %q", r.Run.Title, r.Run.Command, r.Run.Save)
	}
	page := testfile.Read(t, base+report.HTML)
	const scripts = 3 // the startup script, the recording and the main script
	if bytes.Contains(page, []byte("<script>alert")) || bytes.Count(page, []byte("</script>")) != scripts {
		t.Error("the title is not escaped")
	}
}

func TestReportPathMustBeInExistingFolder(t *testing.T) {
	folder := t.TempDir()
	for path, says := range map[string]string{
		filepath.Join(folder, "run.html"):       "",
		filepath.Join(folder, "no", "run.html"): "create the folder first",
	} {
		if err := report.Possible(path); (err == nil) != (says == "") || err != nil && !strings.Contains(err.Error(), says) {
			t.Errorf("%s: %v, want %q", path, err, says)
		}
	}
}

// The user specifies one file, and four are written. None of them may replace a file of the user.
func TestWritingReportDoesNotOverwriteUserFiles(t *testing.T) {
	base, _ := play(t, "nodes ann ben\nuntil 20s\n")
	if err := report.Possible(base + report.HTML); err != nil {
		t.Errorf("replace an earlier report: %v", err)
	}
	if files := report.Written(base + report.HTML); len(files) != 4 {
		t.Errorf("files of the report: %q", files)
	}
	for _, ending := range []string{report.HTML, report.JSON, report.CSV, report.Payments} {
		path := filepath.Join(t.TempDir(), "week3")
		for text, free := range map[string]bool{"": true, "[1,2]": false, "height,weight": false} {
			testfile.Write(t, path+ending, text)
			if err := report.Possible(path); (err == nil) != free || err != nil && !strings.Contains(err.Error(), path+ending) {
				t.Errorf("%s with %q: %v", ending, text, err)
			}
		}
		testfile.Write(t, path+ending, "height,weight")
		if err := new(report.Run).Write(path); err == nil {
			t.Errorf("%s was replaced", ending)
		}
	}
}
