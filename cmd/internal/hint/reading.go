package hint

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
)

// A reading is a command line that the typed words can mean. Its methods return changed copies.
type reading struct {
	match             // its rest has the words that are still to be read
	args     []string // without those after --
	flags    []string // with their values
	program  []string // --, and the words after it
	missing  []string // placeholders for the arguments that the user must add
	doubt    int      // see doubtMissing
	isMisfit bool     // whether an argument or a value is of the wrong kind
	first    []string // the command line that must run before it, or nil
	nodes    []string // if it runs once for each of the user's nodes, their names
	repeated bool     // whether the command runs once for each argument
}

func (r reading) plus(cost int) reading {
	r.cost += cost
	return r
}

func (r reading) withArg(arg string) reading {
	r.args = append(slices.Clip(r.args), arg)
	return r
}

func (r reading) withFlag(words ...string) reading {
	r.flags = append(slices.Clip(r.flags), words...)
	return r
}

// withProgram puts all remaining words after --.
func (r reading) withProgram(first ...string) reading {
	r.program = append([]string{endOfFlags}, first...)
	for _, w := range r.rest {
		r.program = append(r.program, w.typed)
	}
	r.rest = nil
	return r
}

// spelt adds the cost and the doubt of an argument or a value.
func (r reading) spelt(v variant) reading {
	if v.isMisfit {
		r.isMisfit, r.doubt = true, r.doubt+doubtMisfit
	}
	return r.plus(v.cost)
}

// total returns the cost by which readings are compared.
func (r reading) total() int { return r.cost + r.doubt }

// lines returns the arguments of each run of the program.
func (r reading) lines() (lines [][]string) {
	line := func(args ...string) []string {
		return slices.Concat(strings.Fields(key(r.cmd)), args, r.missing, r.flags, r.program)
	}
	switch {
	case r.nodes != nil:
		for _, name := range r.nodes {
			lines = append(lines, append(line(r.args...), "--node", name))
		}
	case r.repeated:
		for _, arg := range r.args {
			lines = append(lines, line(arg))
		}
	default:
		lines = [][]string{line(r.args...)}
	}
	return lines
}

// String returns the commands in backticks, as users can paste them.
func (r reading) String() string {
	var commands []string
	if r.first != nil {
		commands = append(commands, "`cairn "+cmdutil.ShellJoin(r.first)+"`")
	}
	for _, line := range r.lines() {
		for i, word := range line {
			if !slices.Contains(r.missing, word) {
				line[i] = cmdutil.ShellQuote(word)
			}
		}
		commands = append(commands, "`cairn "+strings.Join(line, " ")+"`")
	}
	return strings.Join(commands, " and then ")
}

// read returns the cheapest readings of the words that remain after a match.
func (s search) read(m match) (readings []reading) {
	if harmOf(m.cmd) != noHarm && !m.isPlain() {
		return nil
	}
	for open := []reading{{match: m}}; len(open) > 0; {
		var longer []reading
		for _, r := range open {
			if len(r.rest) == 0 {
				readings = append(readings, s.fitArgs(r)...)
			} else {
				longer = append(longer, s.readWord(r)...)
			}
		}
		open = cheapest(longer)
	}
	return slices.DeleteFunc(readings, m.rejects)
}

// rejects reports whether a reading of the match must not be suggested.
func (m match) rejects(r reading) bool {
	isCorrected := r.cost > m.cost
	switch sig := signatures[key(m.cmd)]; {
	case sig.takesList && len(r.args) > len(sig.args):
		return r.isMisfit || len(r.args)%len(sig.args) != 0 || !m.beginsWith(r.args)
	case key(m.cmd) == "wallet restore": // a correction could repeat the secret words
		return isCorrected
	case harmOf(m.cmd) == deletes && groupOf(m.cmd) != "network": // "wipe mempool" is not about a node
		return r.isMisfit && r.cost > 0
	}
	// The user's own mistake may remain, but a correction must not cause one, for example by moving a flag's value,
	// or by giving an argument to another command.
	return r.isMisfit && (isCorrected || m.replacesTyped)
}

// readWord returns the ways in which a reading can continue with its next word.
func (s search) readWord(r reading) []reading {
	w := r.rest[0]
	r.rest = r.rest[1:]
	switch {
	case signatures[key(r.cmd)].numberFlag != "" && strings.HasPrefix(w.typed, "-") && isNumber(w.name): // as in git log -5
		return s.readName(r, w.name)
	case w.name == "all" && signatures[key(r.cmd)].suitsAllNodes && !r.has("node") && s.home.running() != nil:
		r.nodes = s.home.running().Names()
		return []reading{r.plus(costRepeated)}
	case w.typed == endOfFlags:
		return []reading{r.withProgram()}
	case w.isFlag && w.mayHaveSecret(): // without the flag, its value could become an argument
		return s.readFlag(r, w)
	case w.isFlag:
		return append(s.readFlag(r, w), s.ignore(r, w)...)
	case harmOf(r.cmd) != noHarm:
		return s.readPlainly(r, w)
	}
	next := append(s.readName(r, w.typed), s.ignore(r, w)...)
	if !w.isDoubtful || s.home.isNode(w.typed) || s.home.network(w.typed) != "" || isNumber(w.typed) {
		arg := r.withArg(w.typed)
		if s.isCommand(w.name) && !s.home.isNode(w.typed) { // in "start miner", miner is hardly a name
			arg.doubt += 2
		}
		next = append(next, arg)
	}
	if !w.isDoubtful || w.name == "help" || w.name == "all" {
		next = append(next, s.readAsFlag(r, w)...)
	}
	if isAmong(w.name, fillers) || isAmong(w.name, alsoCalled[key(r.cmd)]) {
		dropped := r.plus(costNeedless)
		if !r.isNamed() { // the word may be the name of another command
			dropped.cost += costNeedless
		}
		next = append(next, dropped)
	}
	if (r.isNamed() || isInGroup(r.cmd)) && s.isNeedlessGroup(w, r.cmd) {
		next = append(next, r.plus(costGroup))
	}
	if signatures[key(r.cmd)].runsProgram && !w.isDoubtful {
		next = append(next, r.withProgram(w.typed).plus(costMoved))
	}
	return next
}

// ignore returns the reading that drops an unknown word, but only for a command that changes nothing. It never drops a
// flag that may be meant to select the node.
func (s search) ignore(r reading, w word) (next []reading) {
	maySelect := w.isFlag && (r.cmd.Flag(w.name) != nil || s.home.isNode(w.name))
	if !r.isNamed() || !slices.Contains(harmless, key(r.cmd)) || w.isDoubtful && !w.isFlag || maySelect {
		return nil
	}
	r.cost, r.doubt = r.cost+1, r.doubt+doubtIgnored
	if !w.isFlag || w.hasValue || len(r.rest) == 0 || r.rest[0].isFlag || s.home.isNode(r.rest[0].typed) {
		return []reading{r}
	}
	if _, takesValue := s.lookUpAnywhere(w); !takesValue {
		next = append(next, r)
	}
	r.rest = r.rest[1:] // the flag's value
	return append(next, r.plus(1))
}

// readName returns the readings in which a word is the value of a flag that the user has left out. For example, `cairn
// status ben` lacks --node.
func (s search) readName(r reading, text string) (next []reading) {
	add := func(flag, value string, cost int) {
		if !r.has(flag) {
			next = append(next, r.withFlag("--"+flag, value).plus(cost))
		}
	}
	if s.home.isNode(text) && acceptsNodeFlag(r.cmd) {
		cost := costMoved
		if slices.ContainsFunc(r.args, s.home.isNode) { // in `connect home ben`, the first node acts
			cost++
		}
		add("node", text, cost)
	}
	if network := s.home.network(text); network != "" {
		add("network", network, costMoved)
	}
	switch sig := signatures[key(r.cmd)]; {
	case sig.numberFlag != "" && isNumber(text):
		add(sig.numberFlag, text, costMoved)
	case key(r.cmd) == "mine generate" && isAddress(text):
		add("to", text, costMoved)
	case groupOf(r.cmd) == "wallet" && strings.HasSuffix(text, ".json"):
		add("wallet", text, costMoved)
	case key(r.cmd) == "wallet create" && localnode.IsName(text) && len(next) == 0:
		add("wallet", text+".json", costMoved+costTypo)
	}
	return next
}

// has reports whether the reading sets a flag, or a word that is still to be read does.
func (r reading) has(flag string) bool {
	return slices.Contains(r.flags, "--"+flag) || slices.ContainsFunc(r.rest, func(w word) bool { return w.isFlag && w.name == flag })
}

// acceptsNodeFlag reports whether --node is the way to tell a command its node.
func acceptsNodeFlag(cmd *cobra.Command) bool {
	return cmd.HasParent() && !isAmong(groupOf(cmd), "node network lab sim regtest") && key(cmd) != "config"
}
