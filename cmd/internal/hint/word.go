package hint

import (
	"slices"
	"strings"
	"unicode"

	"cairn/internal/spelling"
)

// A word is one argument of the program.
type word struct {
	typed    string
	name     string // in lower case, without leading dashes, and up to =
	value    string // what follows =
	hasValue bool
	isFlag   bool // whether it begins with a dash, and is no number
	// isDoubtful is set if the word is in the place of a command. It is then read as an argument only if it is a node,
	// a network or a number.
	isDoubtful bool
}

// endOfFlags is the word after which all words are arguments.
const endOfFlags = "--"

func splitWords(args []string) (words []word) {
	for _, arg := range args {
		words = append(words, newWord(arg))
	}
	return words
}

func newWord(typed string) word {
	w := word{typed: typed}
	bare := strings.TrimLeft(typed, "-–—") // word processors replace two hyphens with a dash
	w.isFlag = bare != typed && bare != "" && !isNumber(bare)
	w.name, w.value, w.hasValue = strings.Cut(bare, "=")
	w.name = strings.ToLower(w.name)
	return w
}

// mayHaveSecret reports whether the word, as a flag, may be followed by a password or a passphrase.
func (w word) mayHaveSecret() bool { return strings.Contains(w.name, "pass") }

// isNumber also accepts amounts and durations with their units.
func isNumber(text string) bool {
	digits := strings.TrimPrefix(text, ".")
	unit := strings.TrimLeft(digits, "0123456789.,_")
	isNoLetter := func(r rune) bool { return !unicode.IsLetter(r) && r != ' ' && r != '%' }
	return unit != digits && !strings.ContainsFunc(unit, isNoLetter)
}

// isAddress reports whether a word looks like an address, a payment request or a classmate's name.
func isAddress(word string) bool { return len(word) > 40 || strings.Contains(word, ":") }

// isAmong reports whether a list of words, separated by spaces, has a word.
func isAmong(word, list string) bool { return slices.Contains(strings.Fields(list), word) }

// typoCost reports whether a word is a misspelling or the beginning of a name.
func typoCost(word, name string) (cost int, isTypo bool) {
	const shortest, long = 3, 6 // a long name may have two wrong letters
	if len(word) > len(name)+2 {
		return 0, false
	}
	switch distance := spelling.Distance(word, name); {
	case distance == 1 && len(word) > 1, len(word) >= shortest && strings.HasPrefix(name, word):
		return costTypo, true
	case distance == 2 && len(name) >= long:
		return costTypo + 2, true
	}
	return 0, false
}

// splitCompound returns the two words in one such as list-nodes or getbalance.
func splitCompound(w word) (first, second word, isCompound bool) {
	if i := strings.IndexAny(w.name, "-_:. "); i > 0 {
		return newWord(w.name[:i]), newWord(w.name[i+1:]), true
	}
	for verb := range strings.FieldsSeq(joinedVerbs) {
		if rest, isJoined := strings.CutPrefix(w.name, verb); isJoined && rest != "" {
			return newWord(verb), newWord(rest), true
		}
	}
	return first, second, false
}
