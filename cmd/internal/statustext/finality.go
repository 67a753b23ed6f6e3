package statustext

import "cmp"

// OnlyValidator says who makes blocks final on a network with a single validator.
func OnlyValidator(name string) string { return "the validator " + name + " alone makes blocks final" }

// FinalityNews returns the message for a change of a node's note about finality, or "" if it has not changed.
func FinalityNews(before, now string) string {
	if now == before {
		return ""
	}
	return cmp.Or(now, "finality advances again")
}
