package nemesis_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// networks returns the named networks whose files the computer has.
func (c computer) networks() []string {
	return slices.DeleteFunc(slices.Clone(namedNetworks), func(name string) bool {
		return !exists(c.expand("~/.cairn/networks/" + name + ".json"))
	})
}

func exists(path ...string) bool {
	_, err := os.Stat(filepath.Join(path...))
	return err == nil
}

// enter runs a command, and records it with its effect on all folders.
func (r *namedRun) enter(in input) *typedCommand {
	computer := r.computers[in.shell.Computer]
	networks := computer.networks()
	c := &typedCommand{Shell: in.shell, Advice: in.advice, Before: slices.Clone(r.state)}
	c.answer = r.execute(in)
	c.Message = messageOf(&c.answer)
	c.Removed = slices.DeleteFunc(networks, func(name string) bool { return slices.Contains(computer.networks(), name) })
	line := strings.Join(slices.Concat(in.shell.variables(), in.variables, []string{in.words.String()}), " ")
	r.note(fmt.Sprintf("%s\n  exit %d: %.1500s", line, c.Exit, c.Message))
	r.lookAtFolders()
	if c.words().is("rpc", "reconsiderblock") && c.Exit == 0 {
		m := &r.state[r.state.reach(in.shell, in.words)[0]]
		m.Invalidated = r.stillInvalid(m.Invalidated, in.words[2])
	}
	if c.words().is("peers", "dismiss") && c.Exit == 0 {
		r.noteDismissal(r.state.reach(in.shell, in.words)[0], in.words.leading()[2:])
	}
	c.After = slices.Clone(r.state)
	r.record(func(h *history) { h.Commands = append(h.Commands, *c) })
	r.parseSuggestions(c)
	if c.Exit != 0 && strings.Contains(c.Message, "to join anyway, add --force") { // the class has continued without its teacher
		in.words = slices.Concat(in.words, words{"--force"})
		return r.enter(in)
	}
	return c
}

// stillInvalid returns the blocks that are neither ancestors nor descendants of a reconsidered one.
func (r *namedRun) stillInvalid(blocks []string, reconsidered string) []string {
	return slices.DeleteFunc(slices.Clone(blocks), func(block string) bool {
		return r.depth(block, reconsidered) > 0 || r.depth(reconsidered, block) > 0
	})
}

// messageOf returns the text that a command has shown, in one line. Of JSON, that is only the sentence of a stall.
func messageOf(a *answer) string {
	text := a.Out
	if json.Valid([]byte(a.Out)) {
		text = ""
		if stall := stallOf(a); stall != nil {
			text = stall.Text
		}
	}
	return strings.Join(strings.Fields(text+" "+a.Err), " ")
}

func stallOf(a *answer) *cause {
	var said struct{ Stall *cause }
	_ = json.Unmarshal([]byte(a.Out), &said) // output that is not JSON names no cause
	return said.Stall
}

// parsed contains the forms of the suggested commands that have parsed in any seed.
var parsed sync.Map

var (
	plainWord   = regexp.MustCompile(`^[a-z]+$`)
	helpOfGroup = regexp.MustCompile(`Use "cairn ?([a-z ]*) \[command\] --help"|cairn help all`)
)

// parseSuggestions lets the program parse the commands in a message, with --help, so that they have no effect.
func (r *namedRun) parseSuggestions(c *typedCommand) {
	for _, w := range suggestions(c.Message) {
		command := slices.DeleteFunc(slices.Clone(w.leading()), func(word string) bool { return !plainWord.MatchString(word) })
		form := fmt.Sprint(command, slices.DeleteFunc(slices.Clone(w), func(word string) bool { return !isFlag(word) }))
		if _, done := parsed.Load(form); done {
			continue
		}
		help := r.execute(input{shell: c.Shell, words: append(w, "--help")})
		group := helpOfGroup.FindStringSubmatch(help.Out)
		if help.Exit != 0 || group != nil && group[1] != strings.Join(command, " ") && !w.is("help") {
			r.trouble(unparsed, fmt.Sprintf("`%v` suggested `%v`: %s", c.words(), w, help.Err))
			continue
		}
		parsed.Store(form, true)
	}
}

// succeed ends the seed if a command has failed, and otherwise returns its output.
func (r *namedRun) succeed(c *typedCommand) string {
	if c.Exit != 0 {
		r.giveUp(refused, fmt.Sprintf("with %v, `%v` exited with %d: %s", c.Shell.variables(), c.words(), c.Exit, c.Message))
	}
	return strings.TrimSpace(c.Out)
}

func (r *namedRun) mustType(s shell, w ...string) string {
	return r.succeed(r.enter(input{shell: s, words: w}))
}

// shellOf returns the shell on a node's computer.
func (r *namedRun) shellOf(node int) shell {
	if computer := r.state[node].Computer; computer != r.shell.Computer {
		return shell{Computer: computer}
	}
	return r.shell
}

// use types a command for a node.
func (r *namedRun) use(node int, w ...string) *typedCommand {
	s := r.shellOf(node)
	return r.enter(input{shell: s, words: slices.Concat(w, r.state.selector(s, node))})
}

func (r *namedRun) mustUse(node int, w ...string) string { return r.succeed(r.use(node, w...)) }

// mustManage types a subcommand of `cairn node` for a node.
func (r *namedRun) mustManage(verb string, node int) {
	s := r.shellOf(node)
	r.mustType(s, r.state.nodeCommand(s, verb, node)...)
}
