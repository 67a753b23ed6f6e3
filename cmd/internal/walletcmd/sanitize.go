package walletcmd

import "strings"

// sanitizeWords cleans up the words of a wallet that the user has copied from a text. It removes numbering and
// punctuation.
func sanitizeWords(s string) string {
	var words []string
	for _, word := range strings.Fields(s) {
		if word = strings.Trim(word, "0123456789.):,;\"'“”„‘’`"); word != "" {
			words = append(words, word)
		}
	}
	return strings.Join(words, " ")
}
