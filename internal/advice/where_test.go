package advice

import "testing"

func TestSayWhereRemarksOnce(t *testing.T) {
	isThere := func(line string) bool { return line != "near" }
	for message, want := range map[string]string{
		"run `near`":               "run `near`",
		"`far`, or `near`":         "`far` (on the node's computer), or `near`",
		"`far` and then `near`":    "`far` (on the node's computer) and then `near`",
		"`near` and then `far`":    "`near` and then `far` (on the node's computer)",
		"`far` and then `further`": "`far` and then `further` (both on the node's computer)",
	} {
		once := SayWhere(message, isThere)
		if twice := SayWhere(once, isThere); once != want || twice != want {
			t.Errorf("%s becomes %s, and then %s", message, once, twice)
		}
	}
}
