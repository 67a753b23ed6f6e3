package hint

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"cairn/cmd/internal/cmdutil"
)

// The cost of each difference between the typed line and a reading. A more common slip costs less.
const (
	costPlural       = 1
	costSynonym      = 2 // another word for a command or a flag
	costMoved        = 2 // an argument is a flag, or a flag an argument; two arguments are swapped
	costNeedless     = 2 // a word or a flag that means nothing here
	costTypo         = 3
	costNoVerb       = 3 // only a group is named
	costGroup        = 3 // a group that the command is not in
	costOtherCommand = 2 // the user has typed a real command, but means another
	costRepeated     = 4 // the command runs once for each argument
	costRespelt      = 3 // an argument or a value is corrected
)

// Doubts are added to the cost of a reading for its own flaws, even if the user has typed it that way.
const (
	doubtMissing = 5 // the suggestion has a placeholder
	doubtMisfit  = 8 // an argument or a value is of the wrong kind
	doubtIgnored = 8 // the suggestion lacks an unknown word
)

// Limits of a search.
const (
	maxWords       = 32 // longer lines come from scripts
	maxReadings    = 40 // kept after each word, and parsed at the end
	maxSuggestions = 3
)

// A search looks for the meaning of one command line.
type search struct {
	newTree  func() *cobra.Command // parsing changes a tree, so each reading needs its own
	root     *cobra.Command
	commands []*cobra.Command // all that can be suggested, the usual ones first
	home     home
}

// For returns the words to append to the error of a command line, or "" if the line seems to be what the user meant.
// args are the program's arguments, env is that of the failed command, and newTree returns the tree of all commands.
func For(env *cmdutil.Env, newTree func() *cobra.Command, args []string) string {
	if len(args) > maxWords {
		return ""
	}
	s := search{newTree: newTree, root: newTree(), home: homeOf(env)}
	s.commands = suggestable(s.root)
	typed, invalid := cmdutil.ParseLine(newTree(), args)
	_, lacksValue := errors.AsType[*cmdutil.NoValueError](invalid)
	if lacksValue || cmdutil.IsBuiltIn(typed) || invalid == nil && signatures[key(typed)].runsProgram {
		return ""
	}
	words := splitWords(args)
	if note := noteOnAmbiguous(withoutValues(words, typed)); note != "" {
		return "; " + env.WithSameNode(note)
	}
	_, hasBadValue := errors.AsType[*pflag.InvalidValueError](invalid)
	matches := preferTyped(s.matchCommands(words), typed, invalid == nil || hasBadValue)
	best := s.bestReadings(matches)
	isClear, isAsTyped := len(best) > 0 && best[0].doubt < doubtMissing, len(best) > 0 && best[0].cost == 0
	switch note := noteOn(withoutValues(words, typed)); {
	case invalid == nil && len(best) == 0, invalid == nil && isAsTyped && isClear:
		return ""
	case note != "" && !isClear:
		return "; " + env.WithSameNode(note)
	case isAsTyped && !isClear: // the error names the wrong or missing argument
		return ""
	case len(best) > 0:
		return didYouMean(best)
	}
	return helpOn(matches, typed)
}

// preferTyped adds a cost to the matches of other commands than the one that the user has typed. It drops them if that
// command is the one that the user meant: it has failed while it ran, or only because of a flag's value.
func preferTyped(matches []match, typed *cobra.Command, isMeant bool) (kept []match) {
	for _, m := range matches {
		switch {
		case key(m.cmd) == key(typed), typed.HasSubCommands():
			kept = append(kept, m)
		case isMeant, !m.isNamed():
		case isInGroup(m.cmd) && m.cmd.Name() == typed.Name(): // same name in another group, but the user has typed the group
		default:
			m.cost += costOtherCommand
			m.replacesTyped = true
			kept = append(kept, m)
		}
	}
	return kept
}

// bestReadings returns the cheapest valid reading, and those of other commands that cost hardly more.
func (s search) bestReadings(matches []match) (best []reading) {
	var all, valid []reading
	for _, m := range matches {
		all = append(all, s.read(m)...)
	}
	isClose := func(r reading) bool { return len(valid) == 0 || r.total() <= valid[0].total()+1 }
	for _, r := range cheapest(all) {
		if !isClose(r) {
			break
		}
		if r, isValid := s.check(r); isValid {
			valid = cheapest(append(valid, r))
		}
	}
	for _, r := range valid {
		isNew := !slices.ContainsFunc(best, func(other reading) bool { return other.cmd == r.cmd })
		if isNew && isClose(r) && len(best) < maxSuggestions {
			best = append(best, s.withStart(s.withStop(r)))
		}
	}
	return best
}

// cheapest sorts readings by their cost, and keeps at most maxReadings.
func cheapest(readings []reading) []reading {
	slices.SortStableFunc(readings, func(a, b reading) int { return cmp.Compare(a.total(), b.total()) })
	return readings[:min(len(readings), maxReadings)]
}

// check reports whether the program would accept a reading. It adds the arguments that are missing.
func (s search) check(r reading) (_ reading, isValid bool) {
	cmd, err := cmdutil.ParseLine(s.newTree(), r.lines()[0])
	missing, isShort := errors.AsType[*cmdutil.MissingArgsError](err)
	switch {
	case key(cmd) != key(r.cmd), len(r.lines()[0]) == 0: // an argument is a subcommand, or nothing is left
		return r, false
	case !isShort:
		return r, err == nil
	case len(missing.Names) == 1 && usualValues[missing.Names[0]] != "":
		return r.withArg(usualValues[missing.Names[0]]).plus(1), true
	}
	r.missing, r.doubt = missing.Names, r.doubt+doubtMissing
	return r, true
}

func didYouMean(readings []reading) string {
	var choices []string
	for _, r := range readings {
		choices = append(choices, r.String())
	}
	return "; did you mean " + strings.Join(choices, " or ") + "?"
}
