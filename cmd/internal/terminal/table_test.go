package terminal

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

func printed(t Table, width int) string {
	out := &OutputBuffer{Width: width}
	t.Print(out, "")
	return out.String()
}

func TestTableTakesPlainestLayoutThatFits(t *testing.T) {
	const id = "0123456789abcdef01234567"
	for name, c := range map[string]struct {
		table Table
		want  string
	}{
		"narrow headings": {
			Table{{"side", "payments served", "lost for good"}, {"ann", "56", "1"}},
			"side  payments  lost for\n      served    good\nann   56        1\n",
		},
		"id above": {
			Table{{"TX", "BYTES", "FEE"}, {id, "224", "0.5"}},
			"TX\n  BYTES  FEE\n" + id + "\n  224    0.5\n",
		},
		"id below": {
			Table{{"HEIGHT", "WORK", "BLOCK"}, {"7", "16", id}},
			"HEIGHT  WORK\n  BLOCK\n7       16\n  " + id + "\n",
		},
		"two columns name the rows": {
			Table{{"q", "z", "mean", "theory"}, {"1", "1", "0.1234567891", "0.2234567891"}, {"1", "2", "0.3", "0.4"}},
			"q  z  mean\n1  1  0.1234567891\n1  2  0.3\n\nq  z  theory\n1  1  0.2234567891\n1  2  0.4\n",
		},
		"columns share a heading": {
			Table{{"z", "q = 10 %", "", "q = 25 %", ""}, {"1", "20 %", "36 %", "50 %", "75 %"}},
			"z  q = 10 %\n1  20 %      36 %\n\nz  q = 25 %\n1  50 %      75 %\n",
		},
		"no headings": {
			Table{{"my old savings.json", "dev", "1 address"}, {"b.json", "dev", "1 address"}},
			"my old savings.json\n  dev  1 address\nb.json\n  dev  1 address\n",
		},
	} {
		if got := printed(c.table, 30); got != c.want {
			t.Errorf("%s: got\n%swant\n%s", name, got, c.want)
		}
	}
}

func TestTableKeepsEveryCellAtEveryWidth(t *testing.T) {
	seeds := uint64(300)
	if testing.Short() {
		seeds = 20
	}
	for seed := range seeds {
		r := rand.New(rand.NewPCG(seed, 0))
		table, width := randomTable(r), 1+r.IntN(120)
		got := printed(table, width)
		for _, text := range strings.Fields(printed(table, 0)) {
			if !strings.Contains(got, text) {
				t.Fatalf("seed %d: %q is missing in\n%s", seed, text, got)
			}
		}
		if width >= maxRandomCell && !fitsWidth(got, width) {
			t.Fatalf("seed %d: too wide for %d columns:\n%s", seed, width, got)
		}
	}
}

const maxRandomCell = 40

// randomTable returns a table whose cells are empty or unique, and whose rows may differ in length.
func randomTable(r *rand.Rand) Table {
	table, columns := make(Table, r.IntN(5)), r.IntN(9)
	for i := range table {
		table[i] = make([]string, columns+r.IntN(2))
		for j := range table[i] {
			if r.IntN(6) > 0 {
				table[i][j] = fmt.Sprintf("<%d%d%s>", i, j, strings.Repeat("x", r.IntN(1+r.IntN(maxRandomCell-4))))
			}
		}
	}
	return table
}
