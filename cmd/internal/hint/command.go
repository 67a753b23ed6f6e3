package hint

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
)

// A match is a command that some of the typed words can name.
type match struct {
	cmd  *cobra.Command
	rest []word // the other words
	cost int
	name string // the word that names the command; "" if it is a guess from usualCommands

	replacesTyped bool // whether the user has typed another command that exists
}

func (m match) isNamed() bool { return m.name != "" }

// isPlain reports whether the user has typed the command's name or a synonym, and not just a similar word.
func (m match) isPlain() bool { return isCalled(m.cmd, m.name) }

func isCalled(cmd *cobra.Command, word string) bool {
	return cmd.Name() == word || isAmong(word, alsoCalled[key(cmd)])
}

// key returns the name under which the tables list a command, such as "node stop". It returns "" for the root.
func key(cmd *cobra.Command) string {
	_, words, _ := strings.Cut(cmd.CommandPath(), " ")
	return words
}

// groupOf returns the first word of a command's key.
func groupOf(cmd *cobra.Command) string {
	group, _, _ := strings.Cut(key(cmd), " ")
	return group
}

// suggestable returns the commands that may be suggested. If two fit equally well, the earlier one is suggested first.
func suggestable(root *cobra.Command) (commands []*cobra.Command) {
	cmdutil.EachCommand(root, func(cmd *cobra.Command) {
		if !cmd.Hidden && !cmdutil.IsBuiltIn(cmd) {
			cmd.InitDefaultHelpFlag()
			cmd.InitDefaultVersionFlag()
			commands = append(commands, cmd)
		}
	})
	rank := func(cmd *cobra.Command) int {
		if !isInGroup(cmd) {
			return -1
		}
		return slices.Index(append(slices.Clip(usualGroups), groupOf(cmd)), groupOf(cmd))
	}
	slices.SortStableFunc(commands, func(a, b *cobra.Command) int { return cmp.Compare(rank(a), rank(b)) })
	return commands
}

func isInGroup(cmd *cobra.Command) bool { return cmd.HasParent() && cmd.Parent().HasParent() }

// matchCommands returns all commands that the words can name, the cheapest first.
func (s search) matchCommands(words []word) []match {
	matches := s.matchWords(words)
	for _, i := range s.commandPlaces(words) {
		if first, second, isCompound := splitCompound(words[i]); isCompound && !s.isCommand(words[i].name) {
			for _, m := range s.matchWords(slices.Concat(words[:i], []word{first, second}, words[i+1:])) {
				isUnused := func(w word) bool { return w.typed == second.typed && !isAmong(w.name, fillers+" all") }
				if !slices.ContainsFunc(m.rest, isUnused) {
					m.cost += costTypo
					matches = append(matches, m)
				}
			}
		}
	}
	slices.SortStableFunc(matches, func(a, b match) int { return cmp.Compare(a.cost, b.cost) })
	return matches
}

func (s search) matchWords(words []word) (matches []match) {
	places := s.commandPlaces(words)
	for _, cmd := range s.commands {
		for _, i := range places {
			if cost, isName := s.nameCost(cmd, words[i]); isName {
				matches = append(matches, s.matchesAt(cmd, cost, words, i)...)
			}
		}
	}
	for _, i := range places {
		if slices.Contains(rpc.Methods(), words[i].name) {
			matches = append(matches, s.matchMethod(words, i)...)
		}
	}
	return append(matches, s.matchGroup(s.root, 0, words)...)
}

// matchesAt returns the matches in which the word at an index is the last name of a command.
func (s search) matchesAt(cmd *cobra.Command, cost int, words []word, at int) (matches []match) {
	switch {
	case cmd.HasSubCommands() && !slices.Contains(harmless, key(cmd)): // `cairn peers` is a command too
		return s.matchGroup(cmd, cost, without(words, at))
	case !isInGroup(cmd):
		return []match{{cmd: cmd, rest: without(words, at), cost: cost, name: words[at].name}}
	}
	for _, i := range s.commandPlaces(words) {
		if groupCost, isName := s.nameCost(cmd.Parent(), words[i]); isName && i != at {
			matches = append(matches, match{cmd: cmd, rest: without(words, at, i), cost: cost + groupCost, name: words[at].name})
		}
	}
	if slices.ContainsFunc(s.root.Commands(), func(c *cobra.Command) bool { return c.Name() == words[at].name }) {
		return matches // the word is a top-level command, so the user has not omitted a group
	}
	return append(matches, match{cmd: cmd, rest: without(words, at), cost: cost + s.omissionCost(cmd), name: words[at].name})
}

// matchGroup returns the matches for a line that names a group, but none of its commands.
func (s search) matchGroup(group *cobra.Command, cost int, rest []word) (matches []match) {
	rest = slices.Clone(rest)
	for i := range rest {
		rest[i].isDoubtful = true
	}
	isMeant := cost == 0 || usualCommands[key(group)] == nil
	if isMeant && (len(rest) == 0 || rest[0].isFlag) {
		matches = append(matches, match{cmd: group, rest: rest, cost: cost})
	}
	for i, name := range usualCommands[key(group)] {
		if cmd, unknown, _ := s.root.Find(strings.Fields(name)); len(unknown) == 0 {
			matches = append(matches, match{cmd: cmd, rest: rest, cost: cost + costNoVerb + 2*i})
		}
	}
	return matches
}

// matchMethod returns the match for an RPC method that is used like a command.
func (s search) matchMethod(words []word, at int) []match {
	cmd, unknown, _ := s.root.Find([]string{"rpc"})
	if len(unknown) > 0 || s.isCommand(words[at].name) || words[at].name == "help" {
		return nil
	}
	rest := slices.Insert(without(words, at), at, newWord(words[at].name))
	return []match{{cmd: cmd, rest: rest, cost: costMoved + 2, name: words[at].name}}
}

// omissionCost returns the cost of leaving out a command's group.
func (s search) omissionCost(cmd *cobra.Command) int {
	switch group := groupOf(cmd); {
	case group == "lab" && len(s.home.inLab) > 0 && cmd.Name() != "up":
		return 1
	case group == "lab":
		return 7
	case slices.Contains(usualGroups, group):
		return 2
	}
	return 5
}

// without returns the words except those at the given indexes. The words before the lowest index get isDoubtful.
func without(words []word, indexes ...int) (rest []word) {
	for i, w := range words {
		if !slices.Contains(indexes, i) {
			w.isDoubtful = i < slices.Min(indexes)
			rest = append(rest, w)
		}
	}
	return rest
}

// commandPlaces returns the indexes of the words that may name a command: the first few that are neither a flag of
// some command nor its value.
func (s search) commandPlaces(words []word) (places []int) {
	const most = 4
	for i := 0; i < len(words) && len(places) < most && words[i].typed != endOfFlags; i++ {
		switch isKnown, takesValue := s.lookUpAnywhere(words[i]); {
		case takesValue && !words[i].hasValue:
			i++
		case words[i].isFlag && s.home.network(words[i].name) != "": // as in bitcoin-cli -regtest
		case !isKnown && !words[i].hasValue:
			places = append(places, i)
		}
	}
	return places
}

// lookUpAnywhere reports whether a word is a flag of some command, and whether that flag takes a value.
func (s search) lookUpAnywhere(w word) (isKnown, takesValue bool) {
	for _, cmd := range s.commands {
		if f := cmd.Flag(w.name); f != nil && w.isFlag {
			return true, !isSwitch(f)
		}
	}
	return false, false
}

// nameCost reports whether a word can be the last name of a command.
func (s search) nameCost(cmd *cobra.Command, w word) (cost int, isName bool) {
	if w.typed != w.name {
		cost = 1
	}
	name, synonyms := cmd.Name(), alsoCalled[key(cmd)]
	switch {
	case !cmd.HasParent():
		return 0, false
	case w.name == name:
		return cost, true
	case w.name == name+"s", w.name+"s" == name:
		return cost + costPlural, true
	case isAmong(w.name, synonyms), isAmong(strings.TrimSuffix(w.name, "s"), synonyms):
		return cost + costSynonym, true
	case w.isFlag, s.home.isNode(w.typed), isAmong(w.name, fillers+" all"):
		return 0, false
	}
	typo, isTypo := typoCost(w.name, name)
	return cost + typo, isTypo && !s.isCommand(w.name)
}

// isCommand reports whether a word is the last name of some command, or a synonym of one.
func (s search) isCommand(word string) bool {
	return slices.ContainsFunc(s.commands, func(cmd *cobra.Command) bool { return isCalled(cmd, word) })
}

// isNeedlessGroup reports whether a word is a group that the user has wrongly typed before a command, such as wallet
// before send. If the command belongs to another group, only node is accepted, as in "node wallet balance".
func (s search) isNeedlessGroup(w word, cmd *cobra.Command) bool {
	return slices.ContainsFunc(s.root.Commands(), func(group *cobra.Command) bool {
		cost, isName := s.nameCost(group, w)
		isOpen := !isInGroup(cmd) || group.Name() == "node" && isAmong(groupOf(cmd), "wallet mine peers")
		return isName && cost <= costSynonym && isOpen && usualCommands[group.Name()] != nil
	})
}
