package main

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/hint"
	"cairn/cmd/internal/subprocess"
	"cairn/cmd/internal/terminal"
	"cairn/docs"
	"cairn/internal/spelling"
	"cairn/lab/terms"
)

// topic is a page of the manual, or a section of one, that `cairn help` prints.
type topic struct {
	name, summary string
	page          string
	section       string // title of the section; "" for the whole page
}

var topics = []topic{
	{name: "tutorial", summary: "Split a network, spend a coin twice, and simulate a thousand nodes", page: "tutorial.md"},
	{name: "concepts", summary: "Blocks, forks, what a node does, depth, risk and finality", page: "concepts.md"},
	{name: "networks", summary: "Run your own nodes: a fork, and your own coin", page: "networks.md"},
	{name: "classroom", summary: "Connect the laptops of a class, and let a student cheat", page: "classroom.md"},
	{name: "friends", summary: "Share a coin over the internet", page: "friends.md"},
	{name: "names", summary: "How addresses get the names of nodes and classmates", page: "names.md"},
	{name: "payments", summary: "Pay, raise the fee, and wait until the payment is safe", page: "wallet.md"},
	{name: "backup", summary: "Back up a wallet, and use the backup", page: "recovery.md", section: "Back up a wallet"},
	{name: "recovery", summary: "Create, restore or rescue a wallet", page: "recovery.md"},
	{name: "wallet-limits", summary: "States of payments, and rules for coins, fees and addresses", page: "wallet-limits.md"},
	{name: "mining", summary: "Run a miner, see which blocks count, and set its speed", page: "mining.md"},
	{name: "operating", summary: "A node's health, peers and metrics", page: "operating.md"},
	{name: "maintenance", summary: "Back up, repair or move a chain", page: "maintenance.md"},
	{name: "who-counts", summary: "The nodes that a wait needs", page: "who-counts.md"},
	{name: "troubleshooting", summary: "Symptoms, their causes and their remedies", page: "troubleshooting.md"},
	{name: "scenarios", summary: "The grammar of scenario files", page: "scenarios.md"},
	{name: "verdicts", summary: "How the run of a scenario is judged and recorded", page: "verdicts.md"},
	{name: "settings", summary: "The environment, cairn.toml, ports, network files and folders", page: "configuration.md"},
	{name: "exit-codes", summary: "What the exit codes mean", page: "configuration.md", section: "Exit codes"},
}

// topicWidth is the maximum length of a topic's lines, except in code blocks.
const topicWidth = 100

// allTopic is the argument with which `cairn help` prints the program's complete help.
const allTopic = "all"

// addTopics lists the topics in the program's complete help, which showAll prints. It replaces cobra's help command
// with one that also prints the topics.
func addTopics(root *cobra.Command, showAll func()) {
	var list strings.Builder
	for _, t := range topics {
		fmt.Fprintf(&list, "\n  %-15s %s", t.name, t.summary)
	}
	root.SetUsageTemplate(root.UsageTemplate() + "{{if not .HasParent}}\nHelp topics, for `cairn help TOPIC`:" + list.String() + "\n{{end}}")
	root.SetHelpCommand(&cobra.Command{
		Use: "help [COMMAND | TOPIC]", Short: "Show the help of a command, or a topic of the manual", GroupID: "program",
		ValidArgsFunction: helpWords,
		RunE:              func(cmd *cobra.Command, args []string) error { return runHelp(cmd, args, showAll) },
		PersistentPreRun:  func(*cobra.Command, []string) {}, // help must work although cairn.toml is invalid
	})
}

func runHelp(cmd *cobra.Command, args []string, showAll func()) error {
	name := strings.Join(args, "-")
	if i := slices.IndexFunc(topics, func(t topic) bool { return t.name == name }); i >= 0 {
		return topics[i].show(cmdutil.NewEnv(cmd))
	}
	if name == allTopic {
		return pageHelp(cmd, cmd.Root(), showAll)
	}
	found, rest, _ := cmd.Root().Find(args) // the words that name no command remain in rest
	switch {
	case len(rest) > 0 && !found.HasParent():
		return unknownTopic(found, args, meantHelp(cmd, args))
	case len(rest) > 0 && found.HasSubCommands():
		return fmt.Errorf("%w%s", cmdutil.NoArgs(found, rest), meantHelp(cmd, args))
	}
	if !found.HasParent() {
		return showOverview(found)
	}
	found.InitDefaultHelpFlag()
	return pageHelp(cmd, found, func() { found.HelpFunc()(found, nil) })
}

// pageHelp shows the help of a command like a topic. write prints it to the output of that command.
func pageHelp(help, cmd *cobra.Command, write func()) error {
	env := cmdutil.NewEnv(help)
	env.JSON = false // a command's help has no such form
	return subprocess.ShowPaged(env, nil, func(w io.Writer) {
		defer cmd.SetOut(cmd.OutOrStdout())
		cmd.SetOut(w)
		write()
	})
}

// meantHelp returns the hint for the words after `cairn help`, or "" if they resemble no command.
func meantHelp(help *cobra.Command, args []string) string {
	return hint.For(cmdutil.NewEnv(help), rootCommand, append(slices.Clip(args), "--help"))
}

// unknownTopic returns the error for words that name neither a command nor a topic. meant is the result of meantHelp.
func unknownTopic(root *cobra.Command, args []string, meant string) error {
	var names []string
	for _, t := range topics {
		names = append(names, t.name)
	}
	name := strings.Join(args, "-")
	next := cmp.Or(meant, ": the topics are "+strings.Join(names, ", ")+"; `cairn help` lists the commands")
	for _, c := range root.Commands() {
		if c.IsAvailableCommand() {
			names = append(names, c.Name())
		}
	}
	_, isTerm := terms.Find(name)
	nearest := spelling.Nearest(strings.ToLower(name), names, max(1, len(name)/4))
	switch {
	case isTerm:
		next = ": for a definition, run `cairn lab explain " + name + "`"
	case nearest != "":
		next = ": did you mean `cairn help " + nearest + "`?"
	}
	return fmt.Errorf("there is no command or help topic %q%s", strings.Join(args, " "), next)
}

// helpWords completes the arguments of `cairn help`.
func helpWords(cmd *cobra.Command, args []string, _ string) (list []cobra.Completion, _ cobra.ShellCompDirective) {
	found, rest, _ := cmd.Root().Find(args)
	for _, c := range found.Commands() {
		if c.IsAvailableCommand() && len(rest) == 0 {
			list = append(list, cobra.CompletionWithDesc(c.Name(), c.Short))
		}
	}
	if len(args) == 0 {
		list = append(list, cobra.CompletionWithDesc(allTopic, "All commands and topics"))
		for _, t := range topics {
			list = append(list, cobra.CompletionWithDesc(t.name, t.summary))
		}
	}
	return list, cobra.ShellCompDirectiveNoFileComp
}

func (t topic) show(env *cmdutil.Env) error {
	text, err := t.markdown()
	if err != nil {
		return err
	}
	return subprocess.ShowPaged(env, map[string]string{"topic": t.name, "markdown": text}, func(w io.Writer) {
		page := &terminal.OutputBuffer{Width: limitWidth(w, topicWidth)}
		writePlainText(page, text, t.page)
		fmt.Fprint(terminal.Verbatim(w), page) // it contains code
		fmt.Fprintf(w, "\nThis text is from %s. The whole manual is in %s\n", t.page, manualFolder())
	})
}

// limitWidth returns the width of the output, but at most limit, which also applies if the output is no terminal.
func limitWidth(out io.Writer, limit int) int { return min(cmp.Or(terminal.Width(out), limit), limit) }

func (t topic) markdown() (string, error) {
	page, err := docs.Pages.ReadFile(t.page)
	text := string(page)
	if err != nil || t.section == "" {
		return text, err
	}
	heading := "## " + t.section + "\n"
	_, section, found := strings.Cut(text, "\n"+heading)
	if !found {
		return "", fmt.Errorf("%s has no section %q", t.page, t.section)
	}
	section, _, _ = strings.Cut(section, "\n## ")
	return heading + section, nil
}

// manualFolder returns the folder of the manual that was installed or built with this program, or else describes it.
func manualFolder() string {
	program, _ := os.Executable() // if this fails, the folders are relative, and probably do not exist
	for _, relative := range []string{"../share/doc/cairn/docs", "../docs"} {
		folder := filepath.Join(filepath.Dir(program), relative)
		if _, err := os.Stat(filepath.Join(folder, topics[0].page)); err == nil {
			return folder
		}
	}
	return "the folder docs of Cairn's source code."
}
