package history

import (
	"bytes"
	"reflect"
	"strings"
	"testing"

	"cairn/chain"
)

func TestReadReturnsWrittenRecords(t *testing.T) {
	id, prev := chain.Hash{1}, chain.Hash{2}
	want := []*Record{
		{Kind: Start, Time: 1, Version: Version, Node: "ann", Tip: &prev, Waits: []chain.Hash{id}, Network: []byte(`{"name":"dev"}`)},
		{Kind: Block, Time: 2, ID: &id, Prev: &prev, Raw: bytes.Repeat([]byte{7}, 2<<20)},
		{Kind: Tip, Time: 3, Undo: []chain.Hash{prev}, Apply: []chain.Hash{id}},
		{Kind: Clock, Time: 4, Offset: -40_000, Warned: true},
	}
	var file bytes.Buffer
	for _, r := range want {
		if err := Write(&file, r); err != nil {
			t.Fatal(err)
		}
	}
	file.WriteString(`{"k":"tip","t":5,"app`) // the process was killed
	var got []*Record
	if err := Read(&file, func(r *Record) error { got = append(got, r); return nil }); err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%d records, want %d", len(got), len(want))
	}
}

func TestReadToleratesUnknownFieldsAndRejectsInvalidLines(t *testing.T) {
	read := func(text string) error { return Read(strings.NewReader(text), func(*Record) error { return nil }) }
	if err := read(`{"k":"start","t":1,"v":1,"mood":"good"}` + "\n" + `{"k":"dream","t":2}` + "\n"); err != nil {
		t.Errorf("unknown kinds and fields: %v", err)
	}
	for text, message := range map[string]string{
		`{"k":"start","t":1,"v":2}` + "\n":             "newer",
		`{"k":"start","t":1,"v":1}` + "\n" + "noise\n": "line 2",
		`{"k":"block","t":1,"raw":"xy"}` + "\n":        "line 1",
		`{"k":"ack","t":1}` + "\n":                     "without an id",
		"{\x00}\x00\n\x00":                             "save the file as UTF-8",
	} {
		if err := read(text); err == nil || !strings.Contains(err.Error(), message) {
			t.Errorf("%q: %v, want %q", text, err, message)
		}
	}
}
