package hint

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"cairn/chain"
)

var (
	decimalComma = regexp.MustCompile(`^(\d+),(\d{1,2})$`) // 1,000 may be a thousand
	inCoins      = regexp.MustCompile(`^\$?([\d.]+) ?(?:[dtr]?crn|coins?)?$`)
	inGrains     = regexp.MustCompile(`^(\d+) ?(?:grains?|sats?|satoshis?)$`)
)

// numberOf returns the digits of a number that is written as a word, or "".
func numberOf(word string) string {
	if i := slices.Index(strings.Fields("one two three four five six seven eight nine ten"), strings.ToLower(word)); i >= 0 {
		return strconv.Itoa(i + 1)
	}
	return ""
}

// amountOf returns an amount as commands accept it, or "" if the word has no certain meaning.
func amountOf(word string) string {
	word = strings.ToLower(word)
	text := numberOf(word)
	switch {
	case decimalComma.MatchString(word):
		text = strings.Replace(word, ",", ".", 1)
	case inCoins.MatchString(word):
		text = inCoins.FindStringSubmatch(word)[1]
	case inGrains.MatchString(word):
		text = inGrains.FindStringSubmatch(word)[1] + "e-8"
	}
	parsed, err := chain.ParseAmount(text)
	if err != nil || parsed == 0 {
		return ""
	}
	return parsed.Text()
}
