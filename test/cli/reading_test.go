//go:build unix

package cli_test

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/internal/advice"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

func TestReadingPageShowsItsPatches(t *testing.T) {
	shown := strings.Join(codeBlocks(t, page(t, "reading.md"), "diff"), "")
	unchanged := regexp.MustCompile(`(?m)^(\+\+\+| |@@).*\n`)
	for _, patch := range rulePatches(t) {
		want := strings.ReplaceAll(unchanged.ReplaceAllString(sourceText(t, patch), ""), "--- a/", "--- ")
		if !strings.Contains(shown, want) {
			t.Errorf("the page does not show %s:\n%s", patch, want)
		}
	}
}

// The commands of each section run on real nodes, and must print the heights and the rules that the page shows.
func TestReadingPageChangesRulesOnRealNodes(t *testing.T) {
	newSlowUser(t, "compiles the program again")
	testenv.Program(t, "git")
	program := buildSwitchableProgram(t)
	_, text, _ := strings.Cut(page(t, "reading.md"), "\n## Change a rule\n")
	for _, section := range strings.Split(text, "\n### ")[1:] {
		heading, _, _ := strings.Cut(section, "\n")
		if strings.Contains(section, "```console") {
			t.Run(heading, func(t *testing.T) { newRuleChanger(t, program).followSection(transcript(t, section)) })
		}
	}

	t.Run("the doubling alone ends in agreement", func(t *testing.T) {
		_, section, _ := strings.Cut(strings.ReplaceAll(text, " examples/rules/full-reward.patch", ""), "### A doubling")
		steps, r := transcript(t, section), newRuleChanger(t, program)
		overtakes := slices.IndexFunc(steps, func(s step) bool { return strings.Contains(s.command, "generate 6 --node old") })
		r.follow(append(steps[:overtakes+1], step{command: "bin/cairn rpc waitforblockheight 15 --node new", output: "…\n"}))
	})
}

// A ruleChanger types the commands of the page, in a home that stands for the folder of the source.
type ruleChanger struct {
	*user
	switchable string   // path of the program with all patches
	applied    []string // patches that git has applied
}

func newRuleChanger(t *testing.T, switchable string) *ruleChanger {
	r := &ruleChanger{user: newUser(t), switchable: switchable}
	r.must(os.Mkdir(r.path("bin"), 0o700))
	r.must(os.Symlink(r.program, r.path("bin", "cairn")))
	t.Cleanup(func() { r.run("node", "stop", "--all") })
	return r
}

// followSection is like follow, for steps that must leave nothing behind.
func (r *ruleChanger) followSection(steps []step) {
	r.follow(steps)
	if nodes := ask[[]any](r, "node", "list"); len(nodes)+len(r.applied) > 0 {
		r.Errorf("the section leaves the nodes %v and the patches %v", nodes, r.applied)
	}
}

func (r *ruleChanger) follow(steps []step) {
	for _, s := range steps {
		switch words := strings.Fields(s.command); {
		case strings.HasPrefix(s.command, "git apply -R "):
			r.applied = slices.DeleteFunc(r.applied, func(patch string) bool { return slices.Contains(words, patch) })
		case strings.HasPrefix(s.command, "git apply "):
			r.applied = append(r.applied, words[2:]...)
		case s.command == "make changed":
			script := fmt.Sprintf("#!/bin/sh\n%s='%s' exec %s \"$@\"\n", patchVariable, strings.Join(r.applied, " "), advice.Quote(r.switchable))
			testfile.Write(r, r.path("bin", "changed"), script)
			r.must(os.Chmod(r.path("bin", "changed"), 0o700))
		default:
			r.enter(s)
		}
	}
}

// enter types a command once and without a pause, as pasting the page does, so the page itself must wait for each
// result. Only a command for which the page shows an error may fail.
func (r *ruleChanger) enter(s step) {
	ctx, cancel := context.WithTimeout(r.Context(), testproc.Patience)
	defer cancel()
	shell := testproc.Command(ctx, r.home, "sh", "-c", "exec 2>&1; "+s.command)
	shell.Dir = r.home
	shell.WaitDelay = testproc.Patience // a command that outlives the killed shell keeps its output open
	result := testproc.Try(r, shell)
	r.Logf("\n$ %s\n%s", s.command, result.Out)
	if !hasText(result.Out, s.output) || (result.Code != 0) != strings.HasPrefix(s.output, "cairn: ") {
		r.Fatalf("`%s` exits with %d, and the page shows:\n%s", s.command, result.Code, s.output)
	}
	if strings.Contains(s.command, "network new fork") {
		r.useFreePorts("fork")
	}
}

// useFreePorts changes a named network's file, so that the tests leave the real ports alone.
func (u *user) useFreePorts(network string) {
	file := u.path(".cairn", "networks", network+".json")
	p, err := chain.ParseParams([]byte(testfile.Text(u, file)))
	u.must(err)
	p.Ports.P2P = testproc.NetworkPort(u)
	p.Ports.RPC = testproc.NetworkPort(u)
	testfile.Write(u, file, toJSON(u, p))
}

// hasText is like hasShape, but numbers must be equal, and … within a line may also stand for line breaks.
func hasText(output, shown string) bool {
	pattern := ""
	for line := range strings.Lines(shown) {
		if line == "…\n" {
			pattern += `(?:.*\n)*`
			continue
		}
		words := regexp.QuoteMeta(strings.Join(strings.Fields(line), " "))
		pattern += ` *` + strings.NewReplacer("…", `(?s:.*)`, " ", `\s+`).Replace(words) + `\n`
	}
	return regexp.MustCompile(`\A` + pattern + `\z`).MatchString(output)
}
