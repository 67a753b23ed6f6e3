package advice

import "testing"

func TestQuoteOnWindowsSuitsPowerShell(t *testing.T) {
	for word, want := range map[string]string{
		`C:\Users\ben`: `C:\Users\ben`,
		`C:\My Nodes`:  `"C:\My Nodes"`,
		`$5`:           `'$5'`,
		`["ben's"]`:    `'["ben''s"]'`,
	} {
		if got := quoteOn("windows", word); got != want {
			t.Errorf("%s is quoted as %s, want %s", word, got, want)
		}
	}
}
