package scenario

import (
	"errors"
	"strings"
	"testing"
)

// The same strategy can be written by hand, saved by a spreadsheet, or stand in one line.
func TestStrategyParsesFromTextCSVAndSingleLine(t *testing.T) {
	want := SelfishMining().String()
	for _, text := range []string{
		want,
		"0,wait,match\r\n1,wait,override\r\n2,wait,match\r\n",
		"\ufeff# mine\n\nLead;0;1\n0;Wait;Match\n1;Wait;Override\n2;Wait;Match",
		"0\tw\tm # a tie\n1\tw\to\n2\tw\tm",
		"lead\t0\t\t1\n0\twait\t\tmatch\n1\twait\t\toverride\n\t2\tw\t\t\tm", // aligned with tabs
		"\tlead 0 1\n\t0 w m\n\t1 w o\n\t2 w m",
		"sep=;\nMy strategy, 1st try;;\n\"# a comment; quoted\";;\n;;\nlead;0;1\n0;w;m\n;;\n1;w;o\n2;w;m",
		",0,,w,m,\n,1,,w,o,\n,2,,w,m,",
		",lead,0,1\n0,0,w,m\n1,1,w,o\n2,2,w,m",                               // pandas
		"\"\",\"lead\",\"X0\",\"X1\"\n\"1\",0,w,m\n\"2\",1,w,o\n\"3\",2,w,m", // R
		`"0","w","m"` + "\n" + `"1","w","o"` + "\n" + `"2","w","m"`,
	} {
		s, err := ParseStrategy(text)
		if err != nil || s.String() != want {
			t.Errorf("%q: %v, %v", text, s, err)
		}
	}
}

func TestEmptyStrategyCellsDoNotShiftColumns(t *testing.T) {
	const table = "-2,,,wait,adopt\n-1,,match,,\n0,wait,,,\n"
	for _, text := range []string{
		table,
		"lead,0,1,2,3\n" + table,
		strings.ReplaceAll(table, ",", ";"),
		strings.ReplaceAll(table, ",", "\t"),
		"lead\t0\t1\t2\t3\n-2\t\t\twait\tadopt\n-1\t\tmatch\n0\twait",
		`-2,NA,"",wait,adopt / -1,NA,match,NA,NA / 0,wait,NA,NA,NA`,
	} {
		if s, err := ParseStrategy(text); err != nil || s.String() != "-2 a a w a / -1 a m / 0 w" {
			t.Errorf("%q: %v, %v", text, s, err)
		}
	}
}

func TestStrategyLooksUpMoveInNearestTableCell(t *testing.T) {
	s, err := ParseStrategy("-1 a a w\n1 w omw\n4 m")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		lead, honest int
		moment       Moment
		want         Move
	}{
		{-2, 5, AfterHonest, Adopt}, // below the first row
		{-1, 1, AfterHonest, Adopt},
		{-1, 9, AfterHonest, Wait}, // after the last cell
		{0, 1, AfterHonest, Adopt}, // between two rows
		{1, 0, AfterOwn, Wait},
		{1, 1, AfterOwn, Override},
		{1, 1, AfterHonest, Match},
		{3, 2, Competing, Wait},
		{50, 2, AfterHonest, Match}, // above the last row
	} {
		if got := s.Move(c.lead, c.honest, c.moment); got != c.want {
			t.Errorf("lead %d, %d honest blocks, moment %d: %c, want %c", c.lead, c.honest, c.moment, got, c.want)
		}
	}
}

func TestParseStrategyRejectsInvalidTables(t *testing.T) {
	for text, want := range map[string]string{
		"":                    "no rows",
		"# nothing":           "no rows",
		"0 wait\n\n1 publish": `line 3: unknown move "publish" in the column for 0 honest blocks: write adopt, override, match or wait`,
		"0 wait\nwait":        "line 2: a row must start with the miner's lead",
		"0 wait\n0 match":     "line 2: the row for a lead of 0",
		"1":                   "has no moves",
		"lead 1 2\n0 w m":     `the title of column 1 is "1", but must be 0`,
		"0,w,,m\n1,w,w,o": "line 1: the cell in the column for 1 honest block is empty, " +
			"but the miner needs it with a lead of 0",
		"lead,0,1,2,3\n-2,,,wait,adopt\n0,wait": "line 2: the cell in the column for 1 honest block is empty, " +
			"but the miner needs it with a lead of -1",
		"0,w\n,m":              `line 2: a row must start with the miner's lead`,
		"0 wm":                 `unknown move "wm"`,
		"99999999999999999999": "a row must start with",
	} {
		_, err := ParseStrategy(text)
		if at := new(Error); !errors.As(err, &at) || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}

func TestReferencedStrategyFileIsInlinedIntoScenario(t *testing.T) {
	read := func(file string) (string, error) {
		if file != "my.csv" {
			return "", errors.New("no file " + file)
		}
		return "0,wait\n1,override\n", nil
	}
	for text, want := range map[string]string{
		"at 0s turn eve following my.csv # mine\nuntil 9s\n": "at 0s turn eve following 0 w / 1 o # mine\nuntil 9s\n",
		"turn eve following my.csv":                          "turn eve following 0 w / 1 o",
		"at 0s turn eve=selfish,following my.csv,honest":     "at 0s turn eve=selfish,following 0 w / 1 o,honest",
		"# at 0s turn eve following your.csv":                "# at 0s turn eve following your.csv",
		"at 0s turn eve following -1 w / 1 o":                "at 0s turn eve following -1 w / 1 o",
	} {
		if got, err := WithStrategies(text, read); err != nil || got != want {
			t.Errorf("%q: %q, %v, want %q", text, got, err, want)
		}
	}
	if _, err := WithStrategies("at 0s turn eve following your.csv", read); err == nil || err.Error() != "no file your.csv" {
		t.Errorf("a missing file: %v", err)
	}
}
