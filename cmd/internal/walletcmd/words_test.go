package walletcmd

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/test/testfile"
	"cairn/wallet"
)

// card writes a mnemonic down several columns. cell is the format of a number and its word.
func card(mnemonic string, columns int, cell string) string {
	words := strings.Fields(mnemonic)
	rows := make([]string, (len(words)+columns-1)/columns)
	for i, word := range words {
		rows[i%len(rows)] += fmt.Sprintf(cell, i+1, word)
	}
	return strings.Join(rows, "\n")
}

// ambiguousMnemonic returns a mnemonic with so many words. In two columns, its first six rows are another valid one.
func ambiguousMnemonic(t *testing.T, words int) (mnemonic, byRows string) {
	random := rand.NewChaCha8([32]byte{})
	for {
		entropy := make([]byte, words/3*4)
		_, _ = random.Read(entropy) // never fails
		mnemonic, err := wallet.Mnemonic(entropy)
		if err != nil {
			t.Fatal(err)
		}
		byRows := strings.Join(strings.Fields(card(mnemonic, 2, "%[2]s "))[:12], " ")
		if _, err := wallet.Entropy(byRows); err == nil {
			return mnemonic, byRows
		}
	}
}

func TestBackupWordsFollowNumbersInEveryLayout(t *testing.T) {
	cells := []string{"%2d. %-9s", "%d.%s ", "%02d) %s\t", "%d,%s,", `"%d";"%s";`, "| #%d | %s ", "%d%s\u00a0", "%[2]s (%[1]d) ", "%d - %s\r"}
	for words := 12; words <= mostWords; words += 3 {
		want, _ := ambiguousMnemonic(t, words)
		for columns := 1; columns <= words; columns++ {
			for _, cell := range cells {
				text := card(want, columns, cell)
				if b := parseBackupWords(text); b.mnemonic() != want || b.hasDoubtfulOrder() {
					t.Fatalf("this text reads as %q:\n%s", b.mnemonic(), text)
				}
			}
		}
	}
}

func TestBackupWordsAreCompleteOnlyAfterLastRow(t *testing.T) {
	for words := 12; words <= mostWords; words += 3 {
		mnemonic, _ := ambiguousMnemonic(t, words)
		whole := card(mnemonic, 2, "%d. %s ")
		var typed string
		for row := range strings.Lines(whole) {
			typed += row
			if got := parseBackupWords(typed).isComplete(); got != (typed == whole) {
				t.Errorf("of %d words, complete is %v after:\n%s", words, got, typed)
			}
		}
	}
}

func TestRestoreFollowsNumbersOrWarns(t *testing.T) {
	mnemonic, byRows := ambiguousMnemonic(t, 12)
	columns := card(mnemonic, 2, "%d. %s ")
	run := cmdtest.InEmptyHome(t)
	for name, c := range map[string]struct {
		text, want string
		warns      bool
	}{
		"columns":    {columns, mnemonic, false},
		"no numbers": {byRows, byRows, false},
		"one number": {"1. " + mnemonic, mnemonic, false},
		"repeated":   {strings.Replace(columns, "8.", "7.", 1), byRows, true},
		"missing":    {strings.Replace(columns, "8.", "", 1), byRows, true},
		"mistyped":   {strings.Replace(columns, "8.", "88.", 1), byRows, true},
	} {
		testfile.Write(t, "card", c.text)
		r := run("wallet", "restore", "--mnemonic-file", "card", "--no-passphrase", "--wallet", name+".json", "--json")
		r.Expect(t, cmdutil.ExitOK, c.want)
		if strings.Contains(r.Err, "line by line") != c.warns {
			t.Errorf("%s: standard error is %q", name, r.Err)
		}
	}
}

func FuzzBackupWordsKeepsEveryWord(f *testing.F) {
	for _, text := range []string{"", "7", "1 b 0 a", "2a1 b", "0 a 9223372036854775807 b"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		b := parseBackupWords(text)
		if got := slices.Sorted(strings.FieldsSeq(b.mnemonic())); !slices.Equal(got, slices.Sorted(slices.Values(b.words))) {
			t.Errorf("got %q, want %q", got, b.words)
		}
	})
}

func TestRestoreSuspectsTitleOnlyWithSurplusWords(t *testing.T) {
	misspelt := "abandonn" + strings.Repeat(" test", 11)
	run := cmdtest.InEmptyHome(t)
	for _, c := range []struct {
		text, cause string
		hasSurplus  bool
	}{
		{"Backup\n" + wallet.PrefundedMnemonic, "13 words", true},
		{misspelt + "\nkeep this safe", `"abandon"`, true},
		{misspelt, `"abandon"`, false},
		{misspelt + " " + misspelt, `"abandon"`, false},
		{"test test", "2 words", false},
	} {
		testfile.Write(t, "card", c.text)
		r := run("wallet", "restore", "--mnemonic-file", "card", "--no-passphrase")
		r.Expect(t, cmdutil.ExitFailure, c.cause)
		if strings.Contains(r.Err, "title or labels") != c.hasSurplus {
			t.Errorf("%q: %s", c.text, r.Err)
		}
	}
}
