package walletcmd

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/terminal"
	"cairn/internal/english"
	"cairn/wallet"
)

const mostWords = 24 // length of the longest mnemonic

// backupWords contains the words and the numbers of a text with a mnemonic, each in the order of the text. The first
// number belongs to the first word, and so on, whether it is written before, after or above it.
type backupWords struct {
	words   []string
	numbers []int
}

// parseBackupWords reads a text that the user has copied, for example from a card with several columns.
func parseBackupWords(text string) (b backupWords) {
	for _, field := range strings.FieldsFunc(text, separatesWords) {
		word := strings.Trim(field, "0123456789")
		if word != "" {
			b.words = append(b.words, word)
		}
		before, after, _ := strings.Cut(field, word)
		for _, digits := range []string{before, after} {
			if number, err := strconv.Atoi(digits); err == nil {
				b.numbers = append(b.numbers, number)
			}
		}
	}
	return b
}

func separatesWords(r rune) bool {
	return unicode.In(r, unicode.White_Space, unicode.Punct, unicode.Symbol)
}

// mnemonic returns the words in the order of their numbers. Unless isNumbered, they keep the order of the text.
func (b backupWords) mnemonic() string {
	ordered := slices.Clone(b.words)
	if b.isNumbered() {
		first := slices.Min(b.numbers)
		for i, number := range b.numbers {
			ordered[number-first] = b.words[i]
		}
	}
	return strings.Join(ordered, " ")
}

// isNumbered reports whether each word has a number, and no number is repeated or skipped.
func (b backupWords) isNumbered() bool {
	return b.hasDistinctNumbers() && slices.Max(b.numbers)-slices.Min(b.numbers) < len(b.words)
}

// hasDistinctNumbers reports whether there are words, and each has its own number.
func (b backupWords) hasDistinctNumbers() bool {
	if len(b.words) == 0 || len(b.numbers) != len(b.words) {
		return false
	}
	return len(slices.Compact(slices.Sorted(slices.Values(b.numbers)))) == len(b.numbers)
}

// hasDoubtfulOrder reports whether the numbers contradict the order of the text, but do not define another. The
// checksum does not settle that: it fits one in 16 orders of twelve words.
func (b backupWords) hasDoubtfulOrder() bool { return !b.isNumbered() && !slices.IsSorted(b.numbers) }

// isComplete reports whether a prompt need not wait for further words.
func (b backupWords) isComplete() bool {
	switch {
	case len(b.words) >= mostWords:
		return true
	case b.hasDistinctNumbers() && b.hasDoubtfulOrder(): // the next rows of the columns have the skipped numbers
		return false
	}
	_, err := wallet.Entropy(b.mnemonic())
	return err == nil
}

// promptForWords returns the text that the user enters. As the words may be on several lines, it continues until they
// are complete. If the user has pasted a text, promptForWords reads all of it. Otherwise the shell would later execute
// the remaining lines as commands.
func promptForWords(env *cmdutil.Env) (text string, _ error) {
	f, _ := env.Terminal()
	prompt := "The words, in order: "
	for {
		line, err := env.ReadLine(prompt)
		text += line + "\n"
		if errors.Is(err, io.EOF) {
			return text, nil
		}
		prompt = ""
		if err == nil && terminal.TypedAhead(f) {
			continue
		}
		entered := parseBackupWords(text)
		if err != nil || line == "" || entered.isComplete() {
			return text, err
		}
		prompt = fmt.Sprintf("%s so far; enter the next words, or press Enter if these are all: ",
			english.Plural(len(entered.words), "word", "words"))
	}
}
