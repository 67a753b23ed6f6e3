package phrase

import "testing"

func TestStringFillsPlaceholders(t *testing.T) {
	for want, p := range map[string]Phrase{
		"ann pays {to} 5":  New("{from} pays {to} {amount}", "from", "ann", "to", "{to}", "amount", 5),
		"1 block":          Count("{n} block", "{n} blocks", 1),
		"0 blocks by ann":  Count("{n} block by {node}", "{n} blocks by {node}", 0, "node", "ann"),
		"Result: 2 blocks": New("Result: {result}", "result", Count("{n} block", "{n} blocks", 2)),
	} {
		if got := p.String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
