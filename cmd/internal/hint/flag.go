package hint

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/flagname"
)

// readFlag returns the readings of a word that begins with a dash.
func (s search) readFlag(r reading, w word) (next []reading) {
	isKnown := r.cmd.Flag(w.name) != nil
	for _, f := range flagsOf(r.cmd) {
		if cost, isName := flagCost(r.cmd, f, w); isName && (f.Name == w.name || !isKnown && isOffered(f, r.cmd)) {
			next = append(next, s.readValue(r.plus(cost), f, w)...)
		}
	}
	sig := signatures[key(r.cmd)]
	if isAmong(w.name, sig.argumentFlags) {
		moved := r.plus(costMoved)
		if w.hasValue {
			moved = moved.withArg(w.value)
		}
		next = append(next, moved)
	}
	if isAmong(w.name, needlessFlags+" "+sig.needlessFlags) && !isKnown {
		next = append(next, r.plus(costNeedless+1))
	}
	if f := r.cmd.Flag(strings.TrimPrefix(w.name, "no-")); f != nil && f.Name != w.name && isSwitch(f) {
		next = append(next, r.withFlag("--"+f.Name+"=false").plus(costSynonym))
	}
	if network := s.home.network(w.name); network != "" && !r.has("network") { // as in bitcoin-cli -regtest
		next = append(next, r.withFlag("--network", network).plus(costMoved+1))
	}
	return next
}

// readAsFlag returns the readings in which a word is a flag without its dashes, as in `cairn node stop all`.
func (s search) readAsFlag(r reading, w word) (next []reading) {
	if len(w.name) == 1 || s.home.isNode(w.typed) {
		return nil
	}
	for _, f := range flagsOf(r.cmd) {
		if cost, isName := flagCost(r.cmd, f, w); isName && cost <= costSynonym && isOffered(f, r.cmd) && !r.has(f.Name) {
			next = append(next, s.readValue(r.plus(costMoved+cost/2), f, w)...)
		}
	}
	return next
}

// isOffered reports whether a flag may be suggested to a user who has not typed it.
func isOffered(f *pflag.Flag, cmd *cobra.Command) bool {
	return !f.Hidden && (f.Name != "node" || acceptsNodeFlag(cmd))
}

// flagsOf returns the flags of a command, its own ones first.
func flagsOf(cmd *cobra.Command) (flags []*pflag.Flag) {
	for _, set := range []*pflag.FlagSet{cmd.LocalFlags(), cmd.InheritedFlags()} {
		set.VisitAll(func(f *pflag.Flag) { flags = append(flags, f) })
	}
	return flags
}

func isSwitch(f *pflag.Flag) bool { return f.NoOptDefVal != "" }

// flagCost reports whether a word may be read as a flag of a command.
func flagCost(cmd *cobra.Command, f *pflag.Flag, w word) (cost int, isName bool) {
	cost, isName = flagNameCost(f, w)
	return cost, isName && isSafeGuess(cmd, f, w, cost)
}

// flagNameCost reports whether a word can be the name of a flag.
func flagNameCost(f *pflag.Flag, w word) (cost int, isName bool) {
	letters := strings.NewReplacer("-", "", "_", "").Replace
	switch spelt, _, _ := strings.Cut(w.typed, "="); {
	case spelt == "--"+f.Name, spelt == "-"+f.Shorthand:
		return 0, true
	case w.mayHaveSecret() && cmdutil.IsPath(f): // the user may have typed the secret itself, not the name of its file
		return 0, false
	case letters(w.name) == letters(f.Name):
		return 1, true
	case flagname.IsSynonym(w.name, f.Name):
		return costSynonym, true
	case w.name == "fee": // the user has typed an amount, not a rate
		return 0, false
	case len(w.name) == 1:
		return costTypo + 2, strings.HasPrefix(f.Name, w.name) && !cmdutil.IsPath(f)
	case strings.HasSuffix(f.Name, "-"+w.name) && !isSwitch(f):
		return costTypo + 1, true
	}
	return typoCost(w.name, f.Name)
}

// readValue returns the readings in which the word w is the flag f. The flag's value may be the next word.
func (s search) readValue(r reading, f *pflag.Flag, w word) (next []reading) {
	name := "--" + f.Name
	switch {
	case f.Name == "node" && slices.Contains(r.flags, name): // the second node would silently replace the first
		return nil
	case isSwitch(f):
		return readSwitch(r, name, w)
	case w.hasValue:
		return s.withValue(r, f, w.value)
	case usualValues[name] != "":
		next = append(next, r.withFlag(name, usualValues[name]).plus(costTypo))
	}
	if len(r.rest) == 0 || r.rest[0].isFlag {
		return next
	}
	value := r.rest[0].typed
	r.rest = r.rest[1:]
	next = append(next, s.withValue(r, f, value)...)
	if isNumber(value) && len(r.rest) > 0 && isAmong(r.rest[0].typed, "k K M G ms s m h") { // a unit, after a space
		value, r.rest = value+r.rest[0].typed, r.rest[1:]
		next = append(next, s.withValue(r.plus(1), f, value)...)
	}
	return next
}

// readSwitch returns the readings in which the word w is a boolean flag, which may have a value, as in --mine=yes.
func readSwitch(r reading, name string, w word) (next []reading) {
	value, cost := w.value, 0
	if !w.hasValue {
		next = append(next, r.withFlag(name))
		if len(r.rest) == 0 {
			return next
		}
		value, cost, r.rest = r.rest[0].typed, 1, r.rest[1:]
	}
	switch {
	case isAmong(value, "true yes on"):
		return append(next, r.withFlag(name).plus(cost))
	case isAmong(value, "false no off"):
		return append(next, r.withFlag(name+"=false").plus(cost))
	case w.hasValue:
		return append(next, r.withFlag(name+"="+value))
	}
	return next
}

// withValue returns the readings in which a flag has a value, or what the user may have meant by that value.
func (s search) withValue(r reading, f *pflag.Flag, value string) (next []reading) {
	name, isWhole := "--"+f.Name, value != "" && strings.Trim(value, "0123456789") == ""
	switch {
	case strings.Contains(f.Name, "password"): // messages end up in logs
		return []reading{r.withFlag(name, "PASSWORD")}
	case f.Value.Type() == "duration" && isWhole && value != "0":
		return []reading{r.withFlag(name, value+"s").plus(1)}
	}
	for _, v := range s.spellings(r, valueKinds[f.Name], value) {
		next = append(next, r.withFlag(name, v.text).spelt(v))
	}
	return next
}
