package sheet

import (
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"testing"

	"cairn/test/testfile"
)

func read(file string) (*Sheet, error) {
	text, err := Decode([]byte(file))
	if err != nil {
		return nil, err
	}
	return Parse(text, "name", "note")
}

func TestParseReadsEveryCSVDialect(t *testing.T) {
	const plain = "name,note\nZoë,\"a,b;c\"\nBo,\n"
	for name, file := range map[string]string{
		"plain":               plain,
		"byte-order mark":     "\ufeff" + plain,
		"UTF-16":              testfile.UTF16("\ufeff"+plain, binary.LittleEndian),
		"CRLF":                strings.ReplaceAll(plain, "\n", "\r\n"),
		"CR":                  strings.ReplaceAll(plain, "\n", "\r"),
		"semicolons":          "sep=;\nname;note\nZoë;\"a,b;c\"\nBo;",
		"tabs":                "\tname\tnote\n\tZoë\ta,b;c\n\tBo\t\n",
		"quotes":              "\"name\";\"note\"\n\"Zoë\";\"a,b;c\"\n\"Bo\";\"\"\n",
		"spaces":              "name , note\nZoë , \"a,b;c\"\nBo , \n",
		"title":               "Class 5\", May; 2026\n\n" + plain,
		"empty rows, columns": ",,,,\n,name,,note,\n,Zoë,,\"a,b;c\",\n,,,,\n,Bo\n\n",
	} {
		s, err := read(file)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		cells := [][]string{s.Header.Cells}
		for _, row := range s.Rows {
			cells = append(cells, row.Cells)
		}
		if got := fmt.Sprintf("%q", cells); got != `[["name" "note"] ["Zoë" "a,b;c"] ["Bo" ""]]` || len(s.Above) > 0 != (name == "title") {
			t.Errorf("%s: %s below %v", name, got, s.Above)
		}
	}
}

func TestParseErrorsExplainWhyFileIsInvalid(t *testing.T) {
	for file, want := range map[string]string{
		"name,note\nAna,\nZo\xeb,\n":      "line 3 is not in UTF-8",
		"\ufeffname,note\nZo\xeb,\n":      "line 2 is not in UTF-8",
		"name,note\nAna,\"late\nBo,\nCy,": "line 2: a quotation mark",
		"PK\x03\x04":                      "office document",

		testfile.UTF16("name,note\nBo,\n", binary.BigEndian):    "save the file as UTF-8",
		testfile.UTF16("name,note\nBo,\n", binary.LittleEndian): "save the file as UTF-8",
	} {
		if _, err := read(file); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", file, err, want)
		}
	}
	if _, err := read("name,mark\n"); !errors.Is(err, ErrNoHeader) {
		t.Errorf("another table: %v", err)
	}
}

func TestErrorfGivesThePositionInTheFile(t *testing.T) {
	gap := strings.Repeat(",", 27)
	s, err := read("title\n\nname" + gap + "Note\n\"two\nlines\"\nBo" + gap + "x,y\n")
	if err != nil {
		t.Fatal(err)
	}
	for column, want := range []string{"line 6, column A (name): no", "line 6, column AB (Note): no", "line 6, column AC: no"} {
		if err := s.Errorf(s.Rows[1], column, "no"); err.Error() != want {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

func TestNumberUsesDecimalSeparatorOfItsFile(t *testing.T) {
	for file, want := range map[string]string{
		"name,note\n1.234,0.5":           "[1.234 0.5]",
		"name;note\n1.234;0.5":           "[1.234 0.5]",
		"name;note\n1,234;7":             "[1.234 7]",
		"name,note\n\"1,234\",\"0,125\"": "[1.234 0.125]",
		"name;note\n-1,5E-05;2":          "[-1.5e-05 2]",
		"name,note\n\"1,234\",7":         "[? 7]",
		"name;note\n1.234;7":             "[? 7]",
		"name;note\n1.234,5;0,5":         "[? 0.5]",
		"name,note\nInf,1e999":           "[? ?]",
		"name,note\n0x10,1_000":          "[? ?]",
	} {
		s, err := read(file)
		if err != nil {
			t.Fatal(err)
		}
		got := []any{"?", "?"}
		for i, cell := range s.Rows[0].Cells {
			if x, ok := Number(cell, s.DecimalMark([]int{0, 1})); ok {
				got[i] = x
			}
		}
		if fmt.Sprint(got) != want {
			t.Errorf("%q: %v, want %s", file, got, want)
		}
	}
}
