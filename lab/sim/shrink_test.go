package sim

import "testing"

func TestCalmAtEndNeedsEveryFaultToEnd(t *testing.T) {
	for events, want := range map[string]bool{
		"at 1s kill ann\nat 2s start ann":                                   true,
		"at 1s kill ann\nat 2s wipe ann":                                    true,
		"at 1s kill ann\nat 2s resume ann":                                  false,
		"at 1s kill ann\nat 9m start ann":                                   false,
		"at 1s pause ann\nat 2s resume ann":                                 true,
		"at 1s stop ann\nat 2s start ann\nat 3s pause ann\nat 4s start ann": false,
		"at 1s cut ann": false,
		"at 1s cut ann\nat 2s heal\nat 3s lose 30%": true,
		"at 8m lose 30%":                             false,
		"at 1s skew ann by 5s":                       false,
		"at 1s skew ann by 5s\nat 2s skew ann by 0s": true,
	} {
		if got := calmAtEnd(parse(t, "nodes ann ben\nuntil 10m\n"+events)); got != want {
			t.Errorf("%q: %v, want %v", events, got, want)
		}
	}
}
