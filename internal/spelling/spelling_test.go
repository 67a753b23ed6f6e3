package spelling

import "testing"

func TestDistance(t *testing.T) {
	for _, c := range []struct {
		a, b string
		want int
	}{{"abcd", "acbd", 1}, {"", "abc", 3}, {"kitten", "sitting", 3}, {"same", "same", 0}} {
		if got := Distance(c.a, c.b); got != c.want {
			t.Errorf("%q and %q differ by %d, want %d", c.a, c.b, got, c.want)
		}
	}
}

func TestNearest(t *testing.T) {
	words := []string{"fork", "work", "node"}
	for _, c := range []struct {
		word     string
		distance int
		want     string
	}{{"wrok", 1, "work"}, {"fork", 0, "fork"}, {"dork", 1, "fork"}, {"mode", 0, ""}, {"channel", 3, ""}} {
		if got := Nearest(c.word, words, c.distance); got != c.want {
			t.Errorf("nearest to %q is %q, want %q", c.word, got, c.want)
		}
	}
}
