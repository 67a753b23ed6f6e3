package main

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/terminal"
	"cairn/test/testenv"
	"cairn/test/testfile"
)

func TestHelpPrintsEveryTopicWithoutMarkup(t *testing.T) {
	testenv.SkipIfShort(t)
	markup := regexp.MustCompile("(?m)```|\\]\\(|\\*\\*|<a |^[|#]|\\\\[|u]")
	for _, topic := range topics {
		cmdtest.Run(t, "help", "all").Expect(t, cmdutil.ExitOK, "\n  "+topic.name+" ")
		result := cmdtest.Run(t, "help", topic.name)
		result.Expect(t, cmdutil.ExitOK, "The whole manual is in")
		if found := markup.FindString(result.Out); found != "" {
			t.Errorf("%s contains %q:\n%s", topic.name, found, result.Out)
		}
		if cmd, _, _ := rootCommand().Find([]string{topic.name}); cmd.HasParent() {
			t.Errorf("the topic %s hides a command", topic.name)
		}
	}
	cmdtest.Run(t, "help", "scenarios").Expect(t, cmdutil.ExitOK, "expect WHEN: WHAT", "`cut ann ben | cat dan`\n      splits")
	cmdtest.Run(t, "help", "exit", "codes").Expect(t, cmdutil.ExitOK, "Exit codes\n---", "  64\n")
}

func TestHelpRejectsUnknownWords(t *testing.T) {
	for words, want := range map[string]string{
		"nonsense":     "the topics are tutorial, ",
		"scenario":     "did you mean `cairn help scenarios`?",
		"walet":        "did you mean `cairn help wallet`?",
		"balance":      "did you mean `cairn wallet balance --help`?",
		"hash rate":    "`cairn lab explain hash-rate`",
		"lab nonsense": `cairn lab has no command "nonsense"`,
	} {
		cmdtest.Run(t, append([]string{"help"}, strings.Fields(words)...)...).Expect(t, cmdutil.ExitFailure, want)
	}
}

func TestHelpOfCommandEqualsItsHelpFlag(t *testing.T) {
	for _, words := range []string{"", "lab", "lab up", "rpc getblock"} {
		args := strings.Fields(words)
		got, want := cmdtest.Run(t, append([]string{"help"}, args...)...), cmdtest.Run(t, append(args, "--help")...)
		got.Expect(t, cmdutil.ExitOK, want.Out)
	}
}

func TestHelpWorksWithInvalidConfigFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "cairn.toml")
	testfile.Write(t, file, "no setting")
	cmdtest.Run(t, "help", "settings", "--config", file).Expect(t, cmdutil.ExitOK, "CAIRN_WAIT_NODES")
}

func TestWritePlainText(t *testing.T) {
	const page = "## Title\n\n**Bold** `a*b`, [here](#x), [there](lab.md#y) and [verdicts.md](verdicts.md).\n\n" +
		"- <a id=\"old\"></a>a list item that is too long for one line of sixty columns, and is wrapped\n\n![A fork](fork.svg)\n\n" +
		"| a | b | c |\n|---|---|---|\n| `x \\| y` | 1 | 2 |\n\n```console\n# kept | as is\n```\n"
	const want = "Title\n-----\n\nBold `a*b`, here, there (see lab.md) and\n`cairn help verdicts`.\n\n" +
		"- a list item that is too long for one line of sixty\n  columns, and is wrapped\n\n(Picture: A fork.)\n\n" +
		"  `x | y`\n      b: 1\n      c: 2\n\n    # kept | as is\n"
	b := terminal.OutputBuffer{Width: 60}
	writePlainText(&b, page, "this.md")
	if b.String() != want {
		t.Errorf("got\n%s\nwant\n%s", b.String(), want)
	}
}
