//go:build unix

package compat_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cairn/cmd/cairn/cairntest"
	"cairn/test/testfile"
)

const (
	tablesArchive = "tables.tar.gz"
	tablesAnswers = "tables.json.gz"
	// reportAttack writes attack-payments.csv, beside the report.
	reportAttack = "lab judge attack --report attack.html"
)

// tableQueries lists commands that read the files in tablesArchive, and must give the same results in later versions.
var tableQueries = []string{"lab judge attack", "sim show shop.csv", "sim show shop.csv --show payments.P.cheated"}

func TestTablesAndAttacksOfOldReleasesGiveSameResults(t *testing.T) {
	each(t, since(firstWithTables), func(t *testing.T, r release) {
		before, root := r.extract(t, tablesArchive), r.extract(t, tablesArchive)
		if !strings.Contains(testfile.Text(t, root, "attack", "eve", "history.jsonl"), `"attack"`) {
			t.Fatal("the attacker's history has no record of her attack")
		}
		for line, promised := range read[map[string]any](t, r.file(tablesAnswers)) {
			for _, lost := range missing("", loosen(promised), answer(t, cairntest.Program(t), root, line)) {
				t.Errorf("%s: %s", line, lost)
			}
		}
		run(t, cairntest.Program(t), root, reportAttack) // it must recognise the old table as its own
		keepsCells(t, "attack-payments.csv", before, root)
	})
}

func TestCopiedMarksOfOldReleasesAreKept(t *testing.T) {
	each(t, since(firstWithTables), func(t *testing.T, r release) {
		before, root := r.extract(t, tablesArchive), r.extract(t, tablesArchive)
		for range 2 { // the second run reads the fingerprints of the first
			run(t, cairntest.Program(t), root, "lab mark class")
			keepsCells(t, "class/marks.csv", before, root)
			keepsCells(t, "class/grades.csv", before, root)
		}
	})
}

func TestRecordBaselineOfTables(t *testing.T) {
	if !*record {
		t.Skip("only with -record")
	}
	each(t, since(firstWithTables), func(t *testing.T, r release) {
		if _, err := os.Stat(r.file(tablesAnswers)); err == nil {
			t.Skip("already recorded")
		}
		root, program := t.TempDir(), r.program(t)
		save(t, filepath.Join(root, "shop.scenario"), r.source(t, "docs/examples/shop.scenario"))
		run(t, program, root, "sim sweep shop.scenario --set until=30s,40s --seeds 1..4 --csv shop.csv")
		run(t, program, root, "sim run double-spend --seeds 7 --record attack")
		run(t, program, root, reportAttack)
		createCopiedMark(t, r, root)
		r.pack(t, tablesArchive, root)
		answers := map[string]any{}
		for _, line := range tableQueries {
			answers[line] = answer(t, program, root, line)
		}
		write(t, r.file(tablesAnswers), answers)
	})
}

// createCopiedMark marks the release's lesson.txt, copies its first row for a partner, and marks again.
func createCopiedMark(t *testing.T, r release, root string) {
	save(t, filepath.Join(root, "class", "ada.txt"), testfile.Text(t, r.file("lesson.txt")))
	run(t, r.program(t), root, "lab mark class")
	path := filepath.Join(root, "class", "marks.csv")
	marks := testfile.Text(t, path)
	firstRow := strings.SplitAfter(marks, "\n")[1]
	save(t, path, marks+strings.Replace(firstRow, "Ada Lovelace", "Grace Hopper", 1))
	run(t, r.program(t), root, "lab mark class")
}
