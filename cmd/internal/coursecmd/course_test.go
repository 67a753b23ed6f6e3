package coursecmd

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdtest"
	"cairn/docs"
	"cairn/test/testenv"
	"cairn/test/testfile"
)

func TestMain(m *testing.M) {
	cmdtest.Main(m, func() *cobra.Command { return cmdtest.Tree(Command()) })
}

// pythonNode returns the reference node, after replacing each old text with the new one that follows it.
func pythonNode(t *testing.T, oldNew ...string) string {
	testenv.Program(t, "python3")
	text := testfile.Text(t, "../../../lab/class/course/testdata/python/node.py")
	for i := 0; i < len(oldNew); i += 2 {
		if !strings.Contains(text, oldNew[i]) {
			t.Fatalf("the node lacks %q", oldNew[i])
		}
	}
	return strings.NewReplacer(oldNew...).Replace(text)
}

func inFolderWith(t *testing.T, files map[string]string) {
	t.Chdir(t.TempDir())
	for name, content := range files {
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		testfile.Write(t, name, content)
	}
}

func TestStartersFailStageOneUntilOneLineIsChanged(t *testing.T) {
	for _, c := range []struct{ language, program, file, wrong, right string }{
		{"python", "python3", "node.py", "sha256(genesis)", "sha256(sha256(genesis[:80]))[::-1]"},
		{"javascript", "node", "node.cjs", "sha256(genesis)", "sha256(sha256(genesis.subarray(0, 80))).reverse()"},
		{"go", "go", "main.go", "sha256.Sum256(genesis)", "sha256.Sum256(genesis[:80])\nid = sha256.Sum256(id[:])\n" +
			"for i := 0; i < 16; i++ { id[i], id[31-i] = id[31-i], id[i] }"},
		{"java", "javac", "Node.java", "HEX.formatHex(sha256(genesis));", "\"\";\n" +
			"for (byte b : sha256(sha256(Arrays.copyOf(genesis, 80)))) tip = HEX.toHexDigits(b) + tip;"},
	} {
		t.Run(c.language, func(t *testing.T) {
			if c.language == "java" && testing.Short() {
				t.Skip("compiles for seconds")
			}
			testenv.Program(t, c.program)
			t.Chdir(t.TempDir())
			cmdtest.Run(t, "course", "init", c.language, "my node").Expect(t, 0, "cd 'my node'")
			cmdtest.Run(t, "course", "init", c.language, "my node").Expect(t, 64, "choose a new folder")
			t.Chdir("my node")
			if page, _ := docs.Pages.ReadFile("course.md"); testfile.Text(t, guideFile) != string(page) {
				t.Error("the guide differs from the manual's page")
			}
			cmdtest.Run(t, "course", "test", "--timeout", "0").Expect(t, 1, "1 genesis     fail", "hash only the first 80 bytes")
			testfile.Write(t, c.file, strings.Replace(testfile.Text(t, c.file), c.wrong, c.right, 1))
			cmdtest.Run(t, "course", "test", "--seeds", "1", "--timeout", "0").Expect(t, 1, "1 genesis     pass", "2 headers     fail")
		})
	}
}

func TestCourseTestRejectsBadArguments(t *testing.T) {
	inFolderWith(t, nil)
	cmdtest.ExpectFailures(t, func(args ...string) cmdtest.Result { return cmdtest.Run(t, args...) }, []cmdtest.Failure{
		{"course test", 64, []string{"this folder has no command.txt"}},
		{"course test coins", 64, []string{"write -- before"}},
		{"course test --stage 13", 64, []string{"from 1 to 12", "traitors"}},
		{"course test --seeds 3..1", 64, []string{"--seeds"}},
		{"course init rust x", 1, []string{"python, javascript, go or java"}},
		{"course mark class results", 1, []string{"set --sandbox"}},
		{"course mark class results --sandbox none", 64, []string{"class"}},
	})
	cmdtest.Run(t, "course", "test", "--", "no-such-language").Expect(t, 2, "cannot be started")
}

func TestCommandFileIsReadAsEditorsSaveIt(t *testing.T) {
	utf16 := "\xff\xfe" + strings.Join(strings.Split("node a\r\n", ""), "\x00") + "\x00"
	for text, want := range map[string]string{
		"node a":                              `[] ["node" "a"]`,
		"\ufeff node\ta \r\n\r\n":             `[] ["node" "a"]`,
		utf16:                                 `[] ["node" "a"]`,
		"# it's mine\ncc 'a b' -o x # c\n./x": `[["cc" "a b" "-o" "x"]] ["./x"]`,
		"node “my node.js” --x=\"it's\" a\\b": `[] ["node" "my node.js" "--x=it's" "a\\b"]`,
		"sh -c \"make && ./x\"":               `[] ["sh" "-c" "make && ./x"]`,
		"make && ./x":                         "line 1: && needs a shell",
		"make\nnode \"a":                      `line 2: the quote " is not closed`,
		"cd src\nnode a":                      "line 1: cd needs a shell",
		"A=b node a":                          "line 1: A=b needs a shell",
		"\n# nothing\n":                       "is empty",
	} {
		inFolderWith(t, map[string]string{commandFile: text})
		s, err := readSolution("", 0)
		if got := fmt.Sprintf("%q %q %v", s.builds, s.Command, err); !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

func TestCommandFromWindowsRunsElsewhere(t *testing.T) {
	if filepath.Separator != '/' {
		t.Skip("commands are not translated on Windows")
	}
	inFolderWith(t, map[string]string{"src/Node.py": "", "A.java": "", "B.JAVA": "", "Build/x": "", "Mynode": "", "lib/a.jar": ""})
	for command, want := range map[string]string{
		`py -3 .\src\node.py`:     "python3 ./src/Node.py",
		`python SRC\node.py a\b`:  `python3 src/Node.py a\b`,
		`python x.py --offset -3`: "python3 x.py --offset -3",
		`py -3.12 x.py -3 -3.5`:   "python3 x.py -3 -3.5",
		`py -3.12-64 -u x.py`:     "python3 -u x.py",
		`py -V:3.12 x.py`:         "python3 x.py",
		`py`:                      "python3",
		`javac -cp lib/* *.java`:  "javac -cp lib/* A.java B.JAVA",
		`go build -o .\new.exe .`: "go build -o ./new.exe .",
		`./mynode ../x *.c`:       "./Mynode ../x *.c",
	} {
		got := strings.Join(portable(strings.Fields(command), ""), " ")
		if _, err := os.Stat("a.java"); got != want && (err != nil || !strings.EqualFold(got, want)) { // macOS ignores case
			t.Errorf("%s: got %s, want %s", command, got, want)
		}
	}
}

func TestFailedBuildShowsItsOutput(t *testing.T) {
	testenv.Program(t, "sh")
	inFolderWith(t, map[string]string{commandFile: "sh -c 'echo syntax error; exit 3'\n./x"})
	cmdtest.Run(t, "course", "test").Expect(t, 1, "failed (exit status 3)", "your log  syntax error")
}

// invalidInReport returns the rule that each invalid block in the saved report breaks.
func invalidInReport(t *testing.T) map[string]string {
	var r struct {
		Run struct{ Invalid map[string]string }
	}
	_, text, _ := strings.Cut(testfile.Text(t, failureDir, reportFile), `<script type="application/json" id="recording">`)
	if err := json.NewDecoder(strings.NewReader(text)).Decode(&r); err != nil {
		t.Fatal(err)
	}
	return r.Run.Invalid
}

func TestReportMarksTheInvalidBlock(t *testing.T) {
	if testing.Short() {
		t.Skip("writes three reports")
	}
	for _, c := range []struct{ stage, check, rule string }{
		{"headers", `need(self.time <= now + net["ahead"], "time-too-new")`, "time-too-new"},
		{"bodies", `need(self.at == len(self.raw), "malformed")`, "malformed"},
		{"coins", `need(height >= coins[at][2], "bad-txns-premature-spend-of-coinbase")`, "bad-txns-premature"},
	} {
		t.Run(c.rule, func(t *testing.T) {
			inFolderWith(t, map[string]string{commandFile: "python3 node.py", "node.py": pythonNode(t, c.check, "pass")})
			r := cmdtest.Run(t, "course", "test", "--stage", c.stage, "--timeout", "0", "--json")
			r.Expect(t, 1)
			out := cmdtest.Decode[testOutput](t, r)
			id, _, _ := strings.Cut(out.Results[0].Failure.Block, " ")
			if rules := invalidInReport(t); len(rules) != 1 || !strings.HasPrefix(rules[id], c.rule) {
				t.Errorf("block %s should be the only invalid one, with %s: %v", id, c.rule, rules)
			}
		})
	}
}

func TestFailureIsExplainedAndCanBeReplayed(t *testing.T) {
	node := pythonNode(t, `"get": on_get`, `"get": lambda event: print("\x1b[2J", os.urandom(1))`, "import sys", "import os, sys")
	inFolderWith(t, map[string]string{commandFile: "python3 node.py", "node.py": node})
	r := cmdtest.Run(t, "course", "test", "--stage", "5", "--timeout", "0")
	r.Expect(t, 1, "did not send", "messages  turn", "→ you   get", `\u001b[2J`, "cairn course test --stage gossip --seeds 1")
	if strings.ContainsRune(r.Out, 0x1b) || strings.Contains(r.Out, "second run") {
		t.Errorf("unexpected output:\n%q", r.Out)
	}
	events := filepath.Join(failureDir, eventsFile)
	out, err := exec.Command("python3", "node.py", events).Output()
	if got, want := strings.Count(string(out), `"tip"`), strings.Count(testfile.Text(t, events), "\n"); err != nil || got != want {
		t.Errorf("the replay gave %d answers to %d events: %v", got, want, err)
	}
}

func TestProgramThatDiffersBetweenRunsGetsWarning(t *testing.T) {
	node := pythonNode(t, "def on_block(event):\n", "def on_block(event):\n    if not os.path.exists('ran'): return os.mkdir('ran')\n",
		"import sys", "import os, sys")
	inFolderWith(t, map[string]string{commandFile: "python3 node.py", "node.py": node})
	cmdtest.Run(t, "course", "test", "--stage", "headers", "--timeout", "0").Expect(t, 1, "a second run differed")
}
