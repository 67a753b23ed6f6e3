// Package english formats counts and lists for messages.
package english

import (
	"fmt"
	"strings"
)

// Plural formats a number with the matching form of a noun, such as "1 block" or "2 blocks".
func Plural[N ~int | ~int64 | ~uint64](n N, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, many)
}

// PluralInWords is like Plural, but writes "one block" instead of "1 block".
func PluralInWords[N ~int | ~int64 | ~uint64](n N, one, many string) string {
	if n == 1 {
		return "one " + one
	}
	return Plural(n, one, many)
}

// All formats a whole group of at least two, such as "both nodes" or "all 3 nodes".
func All(n int, many string) string {
	if n == 2 {
		return "both " + many
	}
	return fmt.Sprintf("all %d %s", n, many)
}

// maxItems is the number of items that List names.
const maxItems = 8

// List returns a list such as "ann, ben and cat". Of a long list, it names the first items, and counts the others.
func List(items []string) string {
	if more := len(items) - maxItems; more > 0 {
		items = append(items[:maxItems:maxItems], fmt.Sprintf("%d more", more))
	}
	last := len(items) - 1
	if last < 1 {
		return strings.Join(items, "")
	}
	return strings.Join(items[:last], ", ") + " and " + items[last]
}

// CommaList is like List, but separates all items of a short list with commas: "ann, ben, cat".
func CommaList(items []string) string {
	if len(items) > maxItems {
		return List(items)
	}
	return strings.Join(items, ", ")
}
