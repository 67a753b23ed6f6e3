package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/confirmation"
	"cairn/cmd/internal/labcmd"
	"cairn/rpc"
)

// Every command's help has an example, and every example is a valid command line.
func TestHelpExamplesAreValid(t *testing.T) {
	paths := map[string]bool{}
	cmdutil.EachCommand(rootCommand(), func(cmd *cobra.Command) {
		if cmdutil.IsBuiltIn(cmd) {
			return
		}
		paths[cmd.CommandPath()] = true
		if cmd.Example == "" {
			t.Errorf("%s has no example", cmd.CommandPath())
		}
		for line := range strings.Lines(cmd.Example) {
			for typed := range strings.SplitSeq(line, "&&") {
				typeable(t, typed)
			}
		}
	})
	for path := range guides {
		if !paths[path] {
			t.Errorf("a guide to %q, which is no command", path)
		}
	}
	for path := range jsonFields {
		if !paths[path] {
			t.Errorf("JSON fields of %q, which is no command", path)
		}
	}
}

// A reader who wants no JSON skips the paragraph on it.
func TestHelpWarnsOfPayingAgainInOwnParagraph(t *testing.T) {
	cmdutil.EachCommand(rootCommand(), func(cmd *cobra.Command) {
		text, _, _ := strings.Cut(cmd.Long, "With --json:")
		canRuleOut := strings.Contains(cmd.Long, verdictFields) || cmd.CommandPath() == "cairn wallet history"
		if canRuleOut && !strings.Contains(text, "\n\n"+confirmation.PayAgainHelp+"\n\n") {
			t.Errorf("the help of %s lacks that paragraph:\n%s", cmd.CommandPath(), cmd.Long)
		}
	})
}

// pflag takes the first backticks in a flag's description for the name of its value.
func TestHelpNamesFlagValuesWithOneWord(t *testing.T) {
	cmdutil.EachCommand(rootCommand(), func(cmd *cobra.Command) {
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			value, _ := pflag.UnquoteUsage(f)
			if strings.Contains(value, " ") || value != "" && f.Value.Type() == "bool" {
				t.Errorf("the help of %s shows --%s %s", cmd.CommandPath(), f.Name, value)
			}
		})
	})
}

func TestHelpShowsPathsOnlyForPathFlags(t *testing.T) {
	cmdutil.EachCommand(rootCommand(), func(cmd *cobra.Command) {
		cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
			value, _ := pflag.UnquoteUsage(f)
			if (value == "FILE" || value == "DIRECTORY" || value == "PATH") && !cmdutil.IsPath(f) {
				t.Errorf("%s --%s %s: define the flag with cmdutil.PathVar", cmd.CommandPath(), f.Name, value)
			}
		})
	})
}

func TestHelpGroupsLabCommands(t *testing.T) {
	cmdtest.Run(t, "lab", "--help").Expect(t, cmdutil.ExitOK, "Start, use and stop a lab:\n  up ", "Inject faults:\n  cut ")
}

func TestHelpListsUsualCommandsFirst(t *testing.T) {
	help := regexp.MustCompile(`(?m)^  (\S+) .*$`).ReplaceAllString(cmdtest.Run(t, "help", "all").Out, "$1")
	for _, want := range []string{"Run nodes:\nnode\nmine\n", "watch:\nsend\nwatch\nwait\n"} {
		if !strings.Contains(help, want) {
			t.Errorf("the help lacks %q:\n%s", want, help)
		}
	}
}

func TestHelpGroupsFlagsOfNodeAndListsEachOnce(t *testing.T) {
	seen := map[string]bool{}
	for path := range flagGroups {
		words := strings.Fields(path)[1:]
		cmd, _, _ := rootCommand().Find(words)
		result := cmdtest.Run(t, append(words, "--help")...)
		result.Expect(t, cmdutil.ExitOK, "\n\nUsual flags:\n      --mine ", "\n\nMining:\n      --hashrate ")
		cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
			seen[f.Name] = true
			if n := strings.Count(result.Out, "\n      --"+f.Name+" "); n != 1 && !f.Hidden {
				t.Errorf("the help of %s lists --%s %d times", path, f.Name, n)
			}
		})
	}
	for _, g := range nodeFlagGroups {
		for _, name := range g.names {
			if !seen[name] {
				t.Errorf("the group %q names --%s, which no command has", g.title, name)
			}
		}
	}
}

// typeable fails the test unless a command line is valid.
func typeable(t *testing.T, line string) {
	t.Helper()
	if strings.Contains(line, " # ") {
		t.Errorf("%s: an interactive zsh would pass the comment as arguments", line)
	}
	line, _, _ = strings.Cut(line, " | ")
	line, _, _ = strings.Cut(line, " > ")
	words := strings.Fields(strings.TrimSuffix(strings.TrimSpace(line), " &"))
	if len(words) == 0 || words[0] != "cairn" || strings.ContainsAny(line, `"'`) {
		return // another program, or a command that only a shell can parse
	}
	cmd, err := cmdutil.ParseLine(rootCommand(), labcmd.JoinNegativeTime(words[1:]))
	if err != nil {
		t.Errorf("%s: %v", line, err)
		return
	}
	if args := cmd.Flags().Args(); cmd.Name() == "rpc" && args[0] != "help" {
		if _, err := rpc.Arguments(args[0], args[1:]); err != nil {
			t.Errorf("%s: %v", line, err)
		}
	}
}

func TestManCommandWritesManPages(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "man1")
	cmdtest.Run(t, "man", dir).Expect(t, cmdutil.ExitOK)
	page, err := os.ReadFile(filepath.Join(dir, "cairn-risk.1"))
	if err != nil || !strings.Contains(string(page), `--adversary`) || !strings.Contains(string(page), "With --json") {
		t.Errorf("%v in %s", err, page)
	}
	titles := strings.Join(regexp.MustCompile(`(?m)^\.SH \w+`).FindAllString(string(page), -1), "")
	if got := strings.ReplaceAll(titles, ".SH", ""); got != " NAME SYNOPSIS DESCRIPTION EXAMPLE OPTIONS OPTIONS DETAILS SEE" {
		t.Errorf("the sections are%s", got)
	}
	cmdutil.EachCommand(rootCommand(), func(c *cobra.Command) {
		if c.Hidden || !c.IsAvailableCommand() && c.HasParent() {
			return
		}
		if _, err := os.Stat(filepath.Join(dir, strings.ReplaceAll(c.CommandPath(), " ", "-")+".1")); err != nil {
			t.Error(err)
		}
	})
	if _, err := os.Stat(filepath.Join(dir, "cairn-man.1")); err == nil {
		t.Error("a hidden command has a page")
	}
}

func TestHelpListsBooleanFlagsWithoutValues(t *testing.T) {
	cmdtest.Run(t, "db", "export", "--help").Expect(t, cmdutil.ExitOK,
		"\n      --force           overwrite", "\n  -h, --help            help for", "\n      --side-branches   also export",
		"\n      --json                 print JSON\n")
}

func TestHelpOnRuledOutPaymentsPointsToWholeAdvice(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	for _, command := range []string{"wait", "tx", "watch", "wallet history"} {
		run(strings.Fields("help "+command)...).Expect(t, cmdutil.ExitOK, `"Ruled out" is not enough`, "`cairn help wallet-limits`")
	}
	if page := run("help", "wallet-limits").Out; !strings.Contains(strings.ToLower(page), "when to pay again") {
		t.Error("the page lacks the section")
	}
}
