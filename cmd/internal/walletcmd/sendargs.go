package walletcmd

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/invoice"
	"cairn/cmd/internal/valuetext"
)

// checkArgs checks the form of the arguments of `cairn send`: one payee, or a list. readList checks a list's pairs.
func (o *sendOptions) checkArgs(cmd *cobra.Command, typed []string) error {
	args := cleanArgs(typed)
	if err := checkSavedList(args); err != nil && !o.all {
		return err
	}
	switch {
	case o.all && isList(args):
		return errors.New("--all pays a single payee: omit it, or give only one ADDRESS")
	case o.all, len(args) == 1 && invoice.IsURI(args[0]):
		return cmdutil.ExactArgs("ADDRESS")(cmd, args)
	case len(args) <= 2:
		return cmdutil.ExactArgs("ADDRESS", "AMOUNT")(cmd, args)
	case !cmdutil.AreAdjacent(cmd, typed): // in `send ben 5 --memo for cat 3`, cat is no payee
		return errors.New(`a flag stands between the arguments: put a value with spaces in quotes, as in --memo "for the stones", ` +
			"and several payees directly after each other")
	case !isList(args):
		return fmt.Errorf("unexpected argument %q: expected ADDRESS AMOUNT, or several such pairs", args[2])
	}
	return nil
}

// isList reports whether the arguments are meant as several pairs, unlike those of `send 5 CRN to ben`.
func isList(args []string) bool {
	return len(args) > 4 || (len(args) == 4 && strings.ContainsAny(args[1]+args[3], "0123456789"))
}

func isAmount(word string) bool {
	_, err := invoice.ParseAmount(word)
	return err == nil
}

// cleanArgs removes what `$(cat list)` leaves of a spreadsheet's file: the quotes around amounts, and the words from
// empty rows, such as a lone carriage return. It keeps an empty word, which comes from a script's unset variable.
func cleanArgs(typed []string) (args []string) {
	for _, word := range typed {
		if bare := strings.Trim(word, "\"\r"); isAmount(bare) {
			word = bare
		}
		if word == "" || valuetext.Sanitize(word) != "" {
			args = append(args, word)
		}
	}
	return args
}

// wholeRow matches a payee and an amount in one word, as in a CSV file, but not an amount such as $1,000.
var wholeRow = regexp.MustCompile(`[^\d\s.,;]{2}.*[\s\x{a0},;]"?\.?\d[\d.,]*[\s",;]*$`)

// checkSavedList names the cause if the arguments come from a file that a shell cannot split into pairs.
func checkSavedList(args []string) error {
	if i := slices.IndexFunc(args, func(word string) bool { return !utf8.ValidString(word) && !invoice.IsURI(word) }); i >= 0 {
		return fmt.Errorf("%.80q is not UTF-8: if it comes from a file, save that as UTF-8", args[i])
	}
	isRow := func(word string) bool { return wholeRow.MatchString(word) && !invoice.IsURI(word) }
	if len(args) > 0 && isRow(args[len(args)-1]) { // an earlier word may be a label such as "room 5"
		return fmt.Errorf("%.80q has a payee and an amount in one argument: separate them by a space or a tab, without quotes",
			args[len(args)-1])
	}
	return nil
}
