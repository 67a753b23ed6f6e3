package sim

import "testing"

func TestFinalityMayStallOnlyWithAThirdAsTraitors(t *testing.T) {
	const one = fourValidators + "until 9s\nat 0s turn dan double-voting\n"
	for text, want := range map[string]bool{one: false, one + "at 0s turn cat double-voting": true} {
		if got := newVoted(t, text, 1).to(5).finalityMayStall(); got != want {
			t.Errorf("finalityMayStall is %v after:\n%s", got, text)
		}
	}
}
