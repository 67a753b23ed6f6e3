package terminal

import (
	"io"
	"regexp"
)

// AbbreviateFor applies the rule for ids and addresses in lists and details: a terminal gets their ends, and a pipe
// gets them whole. Commands accept both. A command's subject, a suggested command and a user's text are never
// abbreviated, so callers leave them out.
func AbbreviateFor(w io.Writer, text string) string {
	if Width(w) == 0 {
		return text
	}
	return Abbreviate(text)
}

// Abbreviate keeps only the end of each id and address in a text. That of an address is as long as in an rpc.Transfer.
// An address in parentheses is omitted, because it follows its name.
func Abbreviate(text string) string {
	text = wholeID.ReplaceAllString(text, "…$1")
	text = wholePeerID.ReplaceAllString(text, "$1…$2")
	text = namedAddress.ReplaceAllString(text, "")
	return wholeAddress.ReplaceAllString(text, "…$1")
}

const addressPattern = `\b[a-z]{1,10}1[0-9a-z]{54}([0-9a-z]{5})\b`

var (
	wholeID      = regexp.MustCompile(`\b[0-9a-f]{56}([0-9a-f]{8})\b`)
	wholePeerID  = regexp.MustCompile(`(^| )12D3KooW\w{36}(\w{8})\b`) // not within a peer's address
	wholeAddress = regexp.MustCompile(addressPattern)
	namedAddress = regexp.MustCompile(` \(` + addressPattern + `\)`)
)
