package report

import (
	"bytes"
	"encoding/csv"
	"slices"
	"strconv"

	"cairn/internal/sheet"
	"cairn/lab/judge"
)

// blocksTable returns the report's CSV file: a table with a row for each block that was found after the start of the
// scenario.
func blocksTable(t *judge.Trace) []byte {
	var file bytes.Buffer
	w := csv.NewWriter(&file)
	put := func(cells ...string) {
		for i := range cells {
			cells[i] = sheet.Guard(cells[i])
		}
		_ = w.Write(cells) // writing to a buffer cannot fail
	}
	put("height", "block", "parent", "found_s", "found_by", "on_best_chain", "payments", "nodes", "median_ms", "slowest_ms")
	for i := range t.Blocks {
		b := &t.Blocks[i]
		if i == 0 || b.Found < t.Zero {
			continue
		}
		finder := ""
		if b.Finder >= 0 {
			finder = t.Nodes[b.Finder].Name
		}
		median, slowest := delays(b)
		put(strconv.FormatUint(b.Height, 10), b.ID.String(), b.Prev.String(), seconds(b.Found-t.Zero), finder, strconv.FormatBool(b.Best),
			strconv.Itoa(len(b.Txs)), strconv.Itoa(len(b.Taken)), strconv.FormatInt(median, 10), strconv.FormatInt(slowest, 10))
	}
	w.Flush()
	return file.Bytes()
}

// delays returns how long a block took to reach the nodes other than its finder: the median and the maximum, in
// milliseconds.
func delays(b *judge.TracedBlock) (median, slowest int64) {
	var took []int64
	for _, a := range b.Taken {
		if a.Node != b.Finder {
			took = append(took, a.Time-b.Found)
		}
	}
	slices.Sort(took)
	if len(took) == 0 {
		return 0, 0
	}
	return took[len(took)/2], took[len(took)-1]
}
