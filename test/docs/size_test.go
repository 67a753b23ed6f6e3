package docs_test

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

var (
	// sizeRow matches a row of the README whose last cell is a number of lines.
	sizeRow    = regexp.MustCompile(`(?m)^\| (.*?) \|.*\| (\d+),000 \|$`)
	folderName = regexp.MustCompile("`([a-z0-9/]+)`")
	totalSize  = regexp.MustCompile(`about (\d+),000 lines`)
)

// sourceLines returns the number of lines in each Go and TypeScript file, except tests.
func sourceLines(t *testing.T) map[string]int {
	t.Helper()
	lines := map[string]int{}
	err := fs.WalkDir(root, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains([]string{".git", "bin", "node_modules", "test", "testdata"}, entry.Name()):
			return fs.SkipDir
		case slices.Contains([]string{".go", ".ts", ".tsx"}, path.Ext(name)) && !strings.HasSuffix(name, "_test.go"):
			lines[name] = strings.Count(read(t, name), "\n")
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return lines
}

// wantRoughly expects that a figure in thousands is within a fifth of the number of lines, or is its rounded value.
func wantRoughly(t *testing.T, what, thousands string, lines int) {
	t.Helper()
	t.Logf("%s: %d lines", what, lines)
	stated, _ := strconv.Atoi(thousands)
	if off := max(1000*stated-lines, lines-1000*stated); off > max(500, lines/5) {
		t.Errorf("README.md says %d,000 lines for %s, but there are %d", stated, what, lines)
	}
}

// A file belongs to the row that names its innermost folder. Other files count only towards the total.
func TestReadmeStatesSizeOfEachPart(t *testing.T) {
	text := read(t, "README.md")
	rows, rowOf := sizeRow.FindAllStringSubmatch(text, -1), map[string]int{}
	total := totalSize.FindStringSubmatch(text)
	if len(rows) < 5 || total == nil {
		t.Fatalf("README.md states %d sizes, and the total %q", len(rows), total)
	}
	rowOf["."] = len(rows)
	for i, row := range rows {
		for _, folder := range folderName.FindAllStringSubmatch(row[1], -1) {
			rowOf[folder[1]] = i
			if !exists(folder[1]) {
				t.Errorf("README.md names the folder %s, which does not exist", folder[1])
			}
		}
	}
	sums, all := make([]int, len(rows)+1), 0
	for name, lines := range sourceLines(t) {
		for _, named := rowOf[name]; !named; _, named = rowOf[name] {
			name = path.Dir(name)
		}
		sums[rowOf[name]] += lines
		all += lines
	}
	for i, row := range rows {
		wantRoughly(t, row[1], row[2], sums[i])
	}
	wantRoughly(t, "the whole source", total[1], all)
	if blockchain := sums[0] + sums[1] + sums[2] + sums[3] + sums[4]; blockchain < all/5 || blockchain > all*3/10 {
		t.Errorf("README.md calls the blockchain about a quarter of the source, but it has %d of %d lines", blockchain, all)
	}
}
