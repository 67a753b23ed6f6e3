package walletcmd

import "strings"

// sanitizeAmount cleans up an amount that the user has copied from a text. It removes surrounding spaces and the unit.
func sanitizeAmount(s string) string {
	s = strings.TrimSpace(s)
	return strings.TrimSpace(strings.TrimSuffix(s, "CRN"))
}

// sanitizeRequest cleans up a payment request that the user has copied from a message. It removes line breaks, but not
// spaces, because the label may contain some.
func sanitizeRequest(s string) string {
	return strings.TrimSpace(strings.NewReplacer("\r", "", "\n", "").Replace(s))
}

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
