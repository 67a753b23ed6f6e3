package nemesis_test

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// printedCommand matches a command in quotes, or on an indented line of its own.
var printedCommand = regexp.MustCompile("`((?:cairn|export) [^`]+)`|(?m)^ +((?:cairn|export) .+)$")

// commandsIn returns the commands in the output of a shell. An export applies to those that follow it there.
func commandsIn(output string, s shell) (list []input) {
	for _, found := range printedCommand.FindAllStringSubmatch(output, -1) {
		line := strings.Fields(found[1] + found[2])
		switch variable, value, _ := strings.Cut(line[1], "="); {
		case line[0] == "cairn":
			list = append(list, input{shell: s, words: line[1:]})
		case variable == "CAIRN_NETWORK":
			s.Network = value
		case variable == "CAIRN_DATA_DIR":
			s.DataDir = value
		}
	}
	return list
}

// complete returns what the student types for a command, or nil if she leaves it out. She may delete her own chain, but
// she forces nothing.
func (t invitationText) complete(in input) words {
	w := slices.Clone(in.words)
	for i, word := range w {
		switch {
		case word == "CODE":
			w[i] = t.code
		case word == "HOST:PORT":
			w[i] = t.address
		case word == "--force", placeholder.MatchString(word):
			return nil
		}
	}
	setsRate := w.has("--mine") || w.has("--hashrate") || w.is("mine", "start")
	switch {
	case w.is("watch"), w.is("wait"), w.is("node", "logs"): // they only show, and need not end
		return nil
	case w.is("help"), w.has("--help"): // their examples are no advice
		return nil
	case w.is("node", "reset"):
		return append(w, "--yes")
	case setsRate && cmp.Or(w.flag("--network"), in.shell.Network) == class:
		return append(w, "--hashrate", strconv.Itoa(studentRate))
	}
	return w
}
