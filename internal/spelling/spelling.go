// Package spelling measures how similar two words are.
package spelling

// Distance returns the number of insertions, deletions, substitutions and transpositions of neighbouring letters
// that turn a into b (optimal string alignment, a form of the Damerau-Levenshtein distance).
func Distance(a, b string) int {
	before, above, row := make([]int, len(b)+1), make([]int, len(b)+1), make([]int, len(b)+1)
	for j := range above {
		above[j] = j
	}
	for i := 1; i <= len(a); i++ {
		row[0] = i
		for j := 1; j <= len(b); j++ {
			change := 1
			if a[i-1] == b[j-1] {
				change = 0
			}
			row[j] = min(above[j]+1, row[j-1]+1, above[j-1]+change)
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				row[j] = min(row[j], before[j-2]+1)
			}
		}
		before, above, row = above, row, before
	}
	return above[len(b)]
}

// Nearest returns the most similar of some words, or "" if none is within the given distance.
func Nearest(word string, words []string, distance int) string {
	best := ""
	for _, w := range words {
		if d := Distance(word, w); d <= distance {
			best, distance = w, d-1
		}
	}
	return best
}
