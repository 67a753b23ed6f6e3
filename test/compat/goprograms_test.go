//go:build unix

package compat_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"cairn/cmd/cairn/cairntest"
	"cairn/test/testproc"
)

// goProgramsArchive contains a module with the Go programs that a release's manual shows or names.
const goProgramsArchive = "programs.tar.gz"

func TestGoProgramsOfEarlierManualsStillWork(t *testing.T) {
	eachBuilt(t, since(firstWithGoPrograms), func(t *testing.T, r release) {
		m := unpackModule(t, r)
		m.run(t, "build", "./...")
		t.Run("examples", func(t *testing.T) {
			if out := m.run(t, "test", "-vet=off", "-count=1", "./daemon", "./regtest"); strings.Contains(out, "no test") {
				t.Errorf("an example has not run:\n%s", out)
			}
		})
		t.Run("tinychain", func(t *testing.T) {
			out := testproc.Output(t, command(t, t.TempDir(), m.build(t, "tinychain")))
			if !strings.Contains(out, "so east undoes its block") {
				t.Errorf("the cut has not healed:\n%s", out)
			}
		})
		t.Run("smallnode", func(t *testing.T) { checkSmallnode(t, m.build(t, "smallnode"), r.extract(t, smallnodeArchive)) })
		t.Run("pay", func(t *testing.T) { checkPayProgram(t, m.build(t, "pay")) })
	})
}

// A module is the folder of a user's Go module, outside the checkout.
type module string

// unpackModule extracts a release's programs, and makes them import this tree. Unlike a replace directive, a workspace
// reuses the tree's compiled packages. It may download go.mod files of modules that the tree itself does not build.
func unpackModule(t *testing.T, r release) module {
	m := module(r.extract(t, goProgramsArchive))
	m.run(t, "work", "init", ".", must(filepath.Abs("../..")))
	return m
}

// run runs the go command in the module, and returns its output.
func (m module) run(t *testing.T, args ...string) string {
	t.Helper()
	c := exec.Command("go", args...)
	c.Dir = string(m)
	c.Env = append(c.Environ(), "GOWORK="+filepath.Join(c.Dir, "go.work"))
	return testproc.Output(t, c)
}

// build returns the program of one of the module's folders.
func (m module) build(t *testing.T, folder string) string {
	t.Helper()
	program := filepath.Join(t.TempDir(), folder)
	m.run(t, "build", "-buildvcs=false", "-ldflags=-w", "-o", program, "./"+folder)
	return program
}

// checkPayProgram runs the program of "Pay from Go" with a node of this tree.
func checkPayProgram(t *testing.T, program string) {
	home := t.TempDir()
	n := newNode(t, cairntest.Program(t), filepath.Join(home, ".cairn", "regtest"))
	n.Home = home
	n.ask("wallet", "create", "--no-passphrase")
	n.start()
	n.ask("mine", "generate", "8")
	out := testproc.Output(t, command(t, home, program))
	_, id, _ := strings.Cut(strings.TrimSpace(out), "paid 1.50000000 CRN in ")
	if entry := n.try("rpc", "getmempoolentry", id); entry.Code != 0 {
		t.Errorf("the mempool lacks the payment of:\n%s", out)
	}
}

// proseProgram uses the Go names that the manual mentions outside its programs. Its main function gets the lines that
// give a shop an address.
const proseProgram = `package main

import (
	"fmt"
	"time"

	"cairn/chain"
	"cairn/chain/schnorr"
	"cairn/node"
	"cairn/regtest"
)

var (
	_ = regtest.Config{AutoMine: 6, BlockTime: 5 * time.Second}
	_ = chain.Kind.Condemns
	_ = chain.Kind.Everywhere
	_ chain.Diff
	_ *node.Node
)

func main() {
%s
fmt.Println(text)
}
`

func TestRecordBaselineOfGoPrograms(t *testing.T) {
	if !*record {
		t.Skip("only with -record")
	}
	each(t, since(firstWithGoPrograms), func(t *testing.T, r release) {
		if _, err := os.Stat(r.file(goProgramsArchive)); err == nil {
			t.Skip("already recorded")
		}
		root := t.TempDir()
		for name, text := range goProgramsOf(t, r) {
			save(t, filepath.Join(root, name), text)
		}
		r.pack(t, goProgramsArchive, root)
	})
}

// goProgramsOf returns the files of a release's goProgramsArchive.
func goProgramsOf(t *testing.T, r release) map[string]string {
	guide := r.source(t, "docs/integration.md")
	files := map[string]string{
		"go.mod":                  "module shop\n\n" + firstGroup(t, `(?m)^(go .*\n)`, r.source(t, "go.mod")),
		"pay/main.go":             firstGroup(t, "(?s)```go\n(.*?)```", guide),
		"prose/main.go":           fmt.Sprintf(proseProgram, firstGroup(t, "(?s)```\n(key, _ := .*?)\n```", guide)),
		"daemon/example_test.go":  r.source(t, "daemon/example_test.go"),
		"regtest/example_test.go": r.source(t, "regtest/example_test.go"),
	}
	examples := testproc.Output(t, exec.Command("git", "ls-tree", "--full-tree", "-r", "--name-only", r.commit+":examples"))
	for name := range strings.FieldsSeq(examples) {
		if strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") {
			files[name] = r.source(t, "examples/"+name)
		}
	}
	return files
}

// firstGroup returns the first group of a regular expression that must match.
func firstGroup(t *testing.T, pattern, text string) string {
	t.Helper()
	found := regexp.MustCompile(pattern).FindStringSubmatch(text)
	if found == nil {
		t.Fatalf("nothing matches %q", pattern)
	}
	return found[1]
}
