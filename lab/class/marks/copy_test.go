package marks

import (
	"slices"
	"strings"
	"testing"

	"cairn/lab/class/exercise"
	"cairn/lab/judge"
)

// Version 0.29.0 recorded no copies, and has updated the original since the teacher copied it.
func TestMergeRecordsCopyWhoseOriginalGotFurther(t *testing.T) {
	early, f := folder{}, folder{}
	early.mark(t, "marks.csv", lessonRows("Di", 4, "a.txt", 1, "")...)
	further := lessonRows("Di", 4, "a.txt", 2, exercise.Solved)
	f.mark(t, "marks.csv", further...)
	original := strings.SplitAfter(f["marks.csv"], "\n")[1]
	f["marks.csv"] += "Partner" + strings.SplitAfter(early["marks.csv"], "\n")[1][2:]
	f.mark(t, "marks.csv", further...)
	f.edit(t, "marks.csv", original, "")
	f.mark(t, "marks.csv", further...)
	f.wantGrades(t, "Di"+twoChapters+"1,", "Partner"+oneChapter+",")
}

func TestMergeTakesNoRowOfAnotherFileForCopy(t *testing.T) {
	uncheckable := lessonRows("Di", 4, "b.txt", 1, "")
	uncheckable[0].Result = exercise.Uncheckable
	for _, rows := range [][]Row{
		slices.Concat(lessonRows("Di", 4, "a.txt", 1, ""), uncheckable),
		{row("Di", exercise.Solved, "", "a.txt"), row("Di", exercise.Solved, "", "b.txt")},
	} {
		f := folder{}
		f.mark(t, "marks.csv", slices.Clone(rows)...)
		f["marks.csv"] = strings.Replace(f["marks.csv"], "Di,", "Diana,", 1)
		edited := f["marks.csv"]
		f.mark(t, "marks.csv", slices.Clone(rows)...)
		if f["marks.csv"] != edited {
			t.Errorf("got\n%s\nwant\n%s", f["marks.csv"], edited)
		}
	}
}

func TestMergeKeepsStudentWhoseFileHerPartnerOverwrites(t *testing.T) {
	f := folder{}
	f.mark(t, "marks.csv", lessonRows("Di", 4, "a.txt", 2, "")...)
	f.mark(t, "marks.csv", lessonRows("Partner", 4, "a.txt", 1, "")...)
	f.wantGrades(t, "Di"+twoChapters, "Partner"+oneChapter)
}

func TestMergeTakesNoEarlierTypedNameForCorrection(t *testing.T) {
	f := folder{}
	f.mark(t, "marks.csv", lessonRows("Di", 4, "a.txt", 1, exercise.NotSolved)...)
	f.edit(t, "marks.csv", "Di,lesson", "Diana,lesson")
	f.edit(t, "marks.csv", "safe,1,not solved", "safe,1,solved")
	f.mark(t, "marks.csv", lessonRows("Diana", 4, "a.txt", 1, exercise.Solved)...)
	f.wantGrades(t, "Diana"+oneChapter+"1,,,,,,")
}

func TestMergeProgramsAddsDeletedOriginalOfCopiedRowAgain(t *testing.T) {
	mark := func(text string) (string, Report) {
		table, err := Course.parse("marks.csv", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		report := table.MergePrograms([]*Program{{Student: "ada", Stages: 12, Verdict: judge.Pass, File: "class/ada"}}, Class{})
		return string(table.csv()), report
	}
	list, _ := mark("")
	original := strings.SplitAfter(list, "\n")[1]
	list, report := mark(list + "bo" + strings.TrimPrefix(original, "ada"))
	if !slices.Equal(report.Copies, []NamePair{{From: "ada", To: "bo"}}) {
		t.Errorf("the copies are %v", report.Copies)
	}
	list, report = mark(strings.Replace(list, original, "", 1))
	if !strings.Contains(list, "\nbo,12,pass,") || !strings.HasSuffix(list, original) || len(report.Copies) > 0 {
		t.Errorf("the copies are %v in\n%s", report.Copies, list)
	}
}
