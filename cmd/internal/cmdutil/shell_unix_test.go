//go:build unix

package cmdutil

import (
	"os/exec"
	"testing"
)

func TestShellQuoteRoundTrip(t *testing.T) {
	for _, word := range []string{
		"/home/rosa/dev", "Network Lab", "it's", `a"b`, "$HOME", "~/x", "a`b`", "*",
		"", "-x", "a\\b", "Übung", "x;y|z&", "a\nb",
	} {
		out, err := exec.CommandContext(t.Context(), "sh", "-c", "printf %s "+ShellQuote(word)).Output()
		if err != nil || string(out) != word {
			t.Errorf("%q becomes %s, which the shell reads as %q: %v", word, ShellQuote(word), out, err)
		}
	}
	if plain := "/home/rosa/dev-2"; ShellQuote(plain) != plain {
		t.Errorf("%s needs no quotes: %s", plain, ShellQuote(plain))
	}
}
