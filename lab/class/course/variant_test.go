package course

import (
	"encoding/json"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"cairn/test/testenv"
	"cairn/test/testfile"
)

// reference is a correct node in a folder of testdata.
type reference struct {
	folder, file string
	// command returns the command that starts the file in the given folder.
	command func(t *testing.T, dir string) []string
}

var (
	pythonNode = reference{"python", "node.py", func(t *testing.T, _ string) []string { return []string{python(t), "-S", "node.py"} }}
	references = []reference{pythonNode, {"go", "main.go.txt", buildGo}}
)

func buildGo(t *testing.T, dir string) []string {
	build := exec.Command("go", "build", "-ldflags=-s -w", "-o", "node.exe", "main.go")
	build.Dir = dir
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return []string{filepath.Join(dir, "node.exe")}
}

// findPython returns the path of the interpreter, because a launcher such as pyenv's would slow down each start.
var findPython = sync.OnceValues(exec.Command("python3", "-c", "import sys; print(sys.executable)").Output)

func python(t *testing.T) string {
	path, err := findPython()
	testenv.Need(t, "python3", err)
	return strings.TrimSpace(string(path))
}

// variant is a changed copy of a reference node. In a file of variants, an empty line separates them, and each line
// begins with a key: name, stage, verdict, says, or - and + for the lines of a text and of its replacement.
type variant struct {
	name, stage, verdict string
	says                 string // regular expression that matches the description of the failure
	edits                []edit
}

type edit struct{ before, after []string }

func (r reference) read(t *testing.T, name string) string {
	return strings.ReplaceAll(testfile.Text(t, "testdata", r.folder, name), "\r\n", "\n")
}

func (r reference) variants(t *testing.T, name string) (list []variant) {
	for paragraph := range strings.SplitSeq(strings.TrimSpace(r.read(t, name)), "\n\n") {
		var v variant
		for line := range strings.SplitSeq(paragraph, "\n") {
			key, value, _ := strings.Cut(line, " ")
			if key == "-" && (len(v.edits) == 0 || v.edits[len(v.edits)-1].after != nil) {
				v.edits = append(v.edits, edit{})
			}
			switch field := (map[string]*string{"name": &v.name, "stage": &v.stage, "verdict": &v.verdict, "says": &v.says})[key]; {
			case field != nil:
				*field = value
			case key == "-":
				v.edits[len(v.edits)-1].before = append(v.edits[len(v.edits)-1].before, value)
			case key == "+":
				v.edits[len(v.edits)-1].after = append(v.edits[len(v.edits)-1].after, value)
			default:
				t.Fatalf("%s: unknown key in %q", name, line)
			}
		}
		list = append(list, v)
	}
	return list
}

// program returns the reference node after the given edits.
func (r reference) program(t *testing.T, edits ...edit) Program {
	text := r.read(t, r.file)
	for _, e := range edits {
		before := strings.Join(e.before, "\n")
		if n := strings.Count(text, before); n != 1 {
			t.Fatalf("%s contains %q %d times", r.file, before, n)
		}
		text = strings.Replace(text, before, strings.Join(e.after, "\n"), 1)
	}
	dir := t.TempDir()
	testfile.Write(t, filepath.Join(dir, strings.TrimSuffix(r.file, ".txt")), text)
	return Program{Command: r.command(t, dir), Dir: dir, Timeout: 5 * time.Minute}
}

func stageNamed(t *testing.T, name string) Stage {
	for _, s := range Stages() {
		if s.Name == name {
			return s
		}
	}
	t.Fatalf("no stage %q", name)
	return Stage{}
}

func runStage(t *testing.T, s Stage, p Program, seed uint64) *Result {
	t.Helper()
	r, err := s.Test(t.Context(), p, seed)
	if err != nil {
		t.Fatalf("stage %s, seed %d: %v", s.Name, seed, err)
	}
	return r
}

func describe(r *Result) string {
	if r.Failure == nil {
		return "no failure"
	}
	text, _ := json.MarshalIndent(r, "", "  ")
	return strings.ReplaceAll(string(text), `\"`, `"`) + "\n" + r.Failure.RelevantLog()
}

func matches(r *Result, says string) bool { return regexp.MustCompile(says).MatchString(describe(r)) }

func wantPass(t *testing.T, s Stage, p Program, seed uint64) *Result {
	t.Helper()
	r := runStage(t, s, p, seed)
	if r.Failure != nil {
		t.Fatalf("should pass, but: %.3000s", describe(r))
	}
	return r
}

func wantVerdict(t *testing.T, r *Result, verdict, says string) {
	t.Helper()
	if string(r.Verdict) != verdict || !matches(r, says) {
		t.Fatalf("stage %s, seed %d: want %s with %q, got %s: %.3000s", r.Stage, r.Seed, verdict, says, r.Verdict, describe(r))
	}
}
