package sweep

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/test/testfile"
)

func saved(t *testing.T, name string) string {
	t.Helper()
	return testfile.Text(t, "testdata/"+name)
}

func read(t *testing.T, text string) *Table {
	t.Helper()
	table, err := Read(strings.NewReader(text))
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return table
}

// raceSweep returns the sweep whose tables are called race.csv in testdata.
func raceSweep(t *testing.T) *Sweep {
	t.Helper()
	return newSweep(t, "9.0.0", "experiment race\n", 1, 3, "adversary=0.10,0.30", "depth=2", "races=20")
}

func restore(t *testing.T, s *Sweep, text string) *Table {
	t.Helper()
	table, err := s.Restore(read(t, text))
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return table
}

// edit replaces patterns in the lines of a text. The arguments are pairs of a pattern and its replacement.
func edit(text string, pairs ...string) string {
	for pair := range slices.Chunk(pairs, 2) {
		text = regexp.MustCompile("(?m)"+pair[0]).ReplaceAllString(text, pair[1])
	}
	return text
}

// Each folder in testdata contains tables in the format of one release. Never edit them.
func TestRestoreReadsTablesOfEarlierVersions(t *testing.T) {
	cut := newSweep(t, "9.0.0", saved(t, "0.3.0/cut.scenario"), 1, 2, "at _ heal=20s,39s")
	for _, c := range []struct {
		file, number, means string
		sweep               *Sweep
	}{
		{"0.3.0/cut.csv", "stale_fraction", "0.1083 0.2071", cut},
		{"0.4.0/race.csv", "undone", "0.1 0.4667", raceSweep(t)},
		{"0.3.0/race.csv", "undone", "0.1 0.4667", raceSweep(t)},
	} {
		text := saved(t, c.file)
		for _, table := range []*Table{read(t, text), restore(t, c.sweep, text)} {
			points := table.Summarise()
			means := fmt.Sprintf("%.4g %.4g", points[0].Numbers[c.number].Mean, points[1].Numbers[c.number].Mean)
			if !strings.HasPrefix(c.file, table.Version()+"/") || means != c.means || table.Figure(c.number, points) == nil ||
				written(t, table) != text {
				t.Errorf("%s: version %s, means %s\n%s", c.file, table.Version(), means, written(t, table))
			}
		}
	}
}

func TestMergeRejectsTablesOfDifferentVersions(t *testing.T) {
	merged := read(t, saved(t, "0.3.0/race.part-1-of-2.csv"))
	second := read(t, saved(t, "0.3.0/race.part-2-of-2.csv"))
	if err := merged.Take(second); err != nil || written(t, merged) != saved(t, "0.3.0/race.csv") {
		t.Errorf("parts of one version: %v\n%s", err, written(t, merged))
	}
	err := raceSweep(t).Table().Take(second)
	if err == nil || !strings.Contains(err.Error(), "cairn 0.3.0") || !strings.Contains(err.Error(), "cairn 9.0.0") {
		t.Errorf("parts of two versions: %v", err)
	}
	unstarted := edit(saved(t, "0.3.0/race.csv"), `(,[^,\n]*){3}$`, "")
	if v := restore(t, raceSweep(t), unstarted).Version(); v != "9.0.0" {
		t.Errorf("a table without results is continued as version %s", v)
	}
}

func TestRestoreReadsTablesSavedByOtherPrograms(t *testing.T) {
	text := saved(t, "0.3.0/race.part-1-of-2.csv")
	lines := slices.Collect(strings.Lines(text))
	slices.Reverse(lines[1:])
	for name, changed := range map[string]string{
		"semicolons and decimal commas": edit(text, ",", ";", `(\d)\.`, "$1,"),
		"quoted decimal commas":         edit(text, `(\d+)\.(\d+)`, `"$1,$2"`),
		"tabs, mark and CRLF":           "\ufeff" + edit(text, ",", "\t", "\n", "\r\n"),
		"NA":                            edit(text, ",,,$", ",NA,NA,NA"),
		"short rows":                    edit(text, ",,,$", ""),
		"shorter settings":              edit(text, `^(0\.\d)0`, "$1"),
		"per cent":                      edit(text, `^0\.(\d\d)`, "$1%"),
		"whole numbers as floats":       edit(text, `,(\d{12,}),`, ",$1.0,", ",20,", ",20.0,"),
		"exact exponents":               edit(text, `,(\d)(\d{14}),`, ",$1.${2}E+14,"),
		"empty rows and columns":        edit(text, "^", ",", "\n", ",\n,,\n"),
		"sorted backwards":              strings.Join(lines, ""),
	} {
		if got := written(t, restore(t, raceSweep(t), changed)); changed == text || got != text {
			t.Errorf("%s:\n%s\nis read as\n%s", name, changed, got)
		}
	}
	if points := read(t, edit(text, `^(.*\n)(.*\n)((?s).*)`, "$1$3$2")).Summarise(); len(points) != 2 ||
		points[0].Numbers["undone"].Runs != 2 {
		t.Errorf("a point whose rows are apart: %+v", points)
	}
}

// The user's columns are neither results nor lost, wherever they are, and their cells stay with their runs.
func TestRestoreKeepsUserColumns(t *testing.T) {
	text := saved(t, "0.3.0/race.part-1-of-2.csv")
	changed := "My title\n" + edit(text, `^(0.*0000(\d\d),.*)$`, "$2,laptop,$1,\"a,b\",$2", "^(adversary.*)$", ",machine,$1,note,note")
	table := restore(t, raceSweep(t), changed)
	if err := table.Take(read(t, saved(t, "0.3.0/race.part-2-of-2.csv"))); err != nil {
		t.Fatal(err)
	}
	want := "My title\n" +
		edit(saved(t, "0.3.0/race.csv"), `^(0.*0000(\d\d),.*)$`, "$1,laptop,$2,\"a,b\",$2", "^(adversary.*)$", "$1,machine,,note,note")
	for range 2 {
		if got := written(t, table); got != want {
			t.Fatalf("got\n%swant\n%s", got, want)
		}
		table = restore(t, raceSweep(t), want)
	}
	if finished := slices.DeleteFunc(read(t, changed).Rows, func(r *Row) bool { return !r.done }); len(finished) != 3 {
		t.Errorf("%d runs count as finished", len(finished))
	}
	fewer := raceSweep(t)
	fewer.Seeds = 1
	if _, err := fewer.Restore(read(t, edit(changed, `(\w{12}),[\d.]+,[\d.]+,[\d.]+,`, "$1,,,,"))); err == nil {
		t.Error("notes on runs that the sweep no longer has are dropped")
	}
}

func TestReadErrorsGiveLineColumnAndCause(t *testing.T) {
	race, cut := saved(t, "0.3.0/race.csv"), saved(t, "0.3.0/cut.csv")
	const second = `(000002,\w+),[^,]*` // matches up to the first result of a run
	for want, text := range map[string]string{
		`line 3, column F (undone): "TRUE" is not a number`:           edit(race, second, "$1,TRUE"),
		`line 3, column F (undone): "15%" is not a number`:            edit(race, second, "$1,15%"),
		`line 3, column F (undone): "1,234" is not a number`:          edit(race, second, `$1,"1,234"`),
		`line 3, column F (undone): the run has other results`:        edit(race, second, "$1,NA"),
		`line 1: the column undone.theory is missing`:                 edit(race, `,[^,\n]*$`, ""),
		`line 1, column F (UNDONE): the titles`:                       edit(race, "undone", "UNDONE"),
		`line 1, column H (undone): an earlier column`:                edit(race, "undone.theory", "undone"),
		`line 2, column D (seed): "1,000" is not a seed`:              edit(race, `\d+000001`, `"1,000"`),
		`line 2, column E (source): "1.2E+11" is not what cairn`:      edit(race, `(000001),\w+`, "$1,1.2E+11"),
		`line 3, column E (source): this run is from cairn 1.0, but`:  edit(race, `000002,`, "000002,cairn 1.0 "),
		`line 3, column A (adversary): the setting is "0.2"`:          edit(race, `^0.10(.*000002)`, "0.2$1"),
		`lines 2 and 5 have the same settings`:                        edit(race, `^[^,\n]*,`, ""),
		`line 8, column E (source): this line is not a run`:           race + "mean,,,,,0.2\n",
		`line 8, column D (seed): line 2 contains the same run`:       race + strings.SplitAfter(race, "\n")[1],
		`line 2, column J (verdict): "TRUE" is not a verdict`:         edit(cut, "pass", "TRUE"),
		`column N (checks.rule..after.the.last.heal.honest.nodes.rea`: edit(cut, "[: ]", "."),
	} {
		if _, err := Read(strings.NewReader(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

// Excel saves only six digits of a seed. The results are intact, but they no longer belong to known runs.
func TestReadKeepsResultsIfExcelRoundedTheSeeds(t *testing.T) {
	text := saved(t, "0.3.0/race.csv")
	table := read(t, edit(text, `,(\d)(\d{5})\d{8,9},`, ",$1.${2}E+14,"))
	if got, want := fmt.Sprint(table.Summarise()), fmt.Sprint(read(t, text).Summarise()); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	_, err := raceSweep(t).Restore(table)
	if !errors.Is(err, ErrRoundedSeed) || !strings.HasPrefix(err.Error(), "line 2, column D (seed): ") ||
		table.Write(&strings.Builder{}) == nil {
		t.Errorf("the table can be continued or written: %v", err)
	}
}

// Read must know every result, or it would take the column for one that the user added.
func TestReadRecognisesEveryResultColumn(t *testing.T) {
	texts := []string{small, "nodes 2\nuntil 10s\nat 1s node1 pays node2 1 as P\n"}
	for _, e := range Experiments {
		texts = append(texts, "experiment "+e.Name+"\n"+map[bool]string{true: "races 5", false: "blocks 5"}[e == &Race])
	}
	for _, text := range texts {
		s := newSweep(t, "1.0", text, 1, 1)
		table, file := play(t, s, everyRow)
		if got := read(t, file); !slices.Equal(got.Numbers(), table.Numbers()) || !got.Rows[0].done {
			t.Errorf("%s: unknown results %q", text, got.added)
		}
	}
}
