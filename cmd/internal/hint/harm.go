package hint

import (
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// A harm is what a wrong suggestion would cost the user who pastes it. A harmful command is suggested only if the line
// names it plainly, and each other word has a certain meaning.
type harm int

const (
	noHarm  harm = iota
	pays         // spends coins
	deletes      // deletes files, or lets confirmed payments be undone
)

func harmOf(cmd *cobra.Command) harm { return signatures[key(cmd)].harm }

// guardFlags turn off a question, a check or an encryption.
const guardFlags = "yes force allow-high-fee no-passphrase"

// isSafeGuess reports whether a word, which resembles a flag at the given cost, may become that flag.
func isSafeGuess(cmd *cobra.Command, f *pflag.Flag, w word, cost int) bool {
	h := harmOf(cmd)
	addsHarm := isAmong(f.Name, guardFlags) || f.Name == "all" && h != noHarm
	switch {
	case h == pays && f.Name == "node":
		return isAmong(w.name, "node from sender")
	case !addsHarm:
		return true
	case h == pays && len(w.name) == 1: // -a may be the amount, and -f the fee
		return w.name == "y"
	}
	return cost <= costSynonym
}

// readPlainly is like readWord for a harmful command, and a word that is no flag.
func (s search) readPlainly(r reading, w word) (next []reading) {
	isPayment := harmOf(r.cmd) == pays
	if !w.isDoubtful || !isPayment && s.home.isNode(w.typed) { // in "ben send 5", ben is not the payee
		next = append(next, r.withArg(w.typed))
	}
	switch {
	case slices.Contains(r.flags, "--memo"): // the word may belong to a memo without quotes
	case isAmong(w.name, "from all help"):
		next = append(next, s.readAsFlag(r, w)...)
	case isPayment && isAmong(w.name, "to crn coin coins"):
		next = append(next, r.plus(costNeedless))
	case isPayment && isAmong(w.name, "wallet node") && w.isDoubtful:
		next = append(next, r.plus(costGroup))
	case s.isPayer(r, w):
		next = append(next, r.withFlag("--node", w.typed).plus(costMoved))
	}
	return next
}

// isPayer reports whether a word is A in a line that begins exactly with send A B AMOUNT.
func (s search) isPayer(r reading, w word) bool {
	followsSend := key(r.cmd) == "send" && r.cost == 0 && !w.isDoubtful && len(r.args)+len(r.flags) == 0
	if !followsSend || len(r.rest) < 2 {
		return false
	}
	return s.home.isNode(w.typed) && s.home.accepts(payee, r.rest[0].typed) && s.home.accepts(amount, r.rest[1].typed)
}

// beginsWith reports whether these very words directly follow the command. Only such a list of payees is suggested,
// because a guess could omit a payee, or pay a word of the memo.
func (m match) beginsWith(args []string) bool {
	isTyped := func(w word, arg string) bool { return w.typed == arg }
	return len(m.rest) >= len(args) && slices.EqualFunc(m.rest[:len(args)], args, isTyped)
}
