package marks

import (
	"fmt"
	"slices"
	"testing"

	"cairn/lab/class/exercise"
)

func TestIndexFindsTheSameOwnerAsAScan(t *testing.T) {
	var owners []owner
	for _, name := range []string{"", "Zoë", "ZOE\u0308", "Bo"} {
		for _, account := range []string{"", "Zoë Bo_1", "Zoë Bo_2", "bo"} {
			for _, number := range []*uint64{nil, new(uint64(1)), new(uint64(2))} {
				owners = append(owners, owner{name, account, "", number}, owner{name, account, "typed", number})
			}
		}
	}
	for from := range owners {
		list := owners[from:]
		x := newIndex(list, owner.keys)
		for _, o := range owners {
			got := x.first(o.keys(), func(i int) bool { return o.is(list[i]) })
			if want := slices.IndexFunc(list, o.is); got != want {
				t.Fatalf("%+v is found at %d, want %d", o, got, want)
			}
		}
	}
}

// markTwoClasses merges two classes into one list and its grades. If copied is true, a class hands in one lesson.
func markTwoClasses(t testing.TB, students int, copied bool) {
	list, grades := &Table{layout: List}, &Table{layout: Grades}
	for class := range 2 {
		var rows []Row
		for i := range students {
			name := fmt.Sprintf("Student %d.%d", class, i)
			r := row(name, exercise.Solved, "", name+".txt")
			if copied {
				r.id, r.Number = digest(fmt.Sprint(class)), new(uint64(class))
			}
			rows = append(rows, r)
		}
		merged, _ := list.MergeRows(withoutReplaced(rows), Place{})
		grades.MergeGrades(list, merged)
	}
	if len(grades.rows) != 2*students {
		t.Fatalf("%d grades for %d students", len(grades.rows), 2*students)
	}
}

// Comparing two names allocates, so the number of allocations shows the growth without a clock.
func TestMergeGrowsLinearly(t *testing.T) {
	for _, copied := range []bool{false, true} {
		small := testing.AllocsPerRun(1, func() { markTwoClasses(t, 25, copied) })
		large := testing.AllocsPerRun(1, func() { markTwoClasses(t, 200, copied) })
		if large > 9*small {
			t.Errorf("copied=%v: 8 times the students take %.1f times the allocations", copied, large/small)
		}
	}
}

func BenchmarkMergeMarks(b *testing.B) {
	for _, students := range []int{500, 4000} {
		b.Run(fmt.Sprint(students), func(b *testing.B) {
			for b.Loop() {
				markTwoClasses(b, students/2, false)
			}
		})
	}
}
