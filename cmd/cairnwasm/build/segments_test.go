package main

import (
	"bytes"
	"errors"
	"reflect"
	"testing"
)

func TestMergeSegmentsFillsSmallGapsWithZeros(t *testing.T) {
	far := uint64(70 + maxGap + 1)
	body, err := mergeSegments(writeSegments([]segment{{64, []byte{1, 2}}, {far, []byte{4}}, {69, []byte{3}}}))
	if err != nil {
		t.Fatal(err)
	}
	got, err := readSegments(body)
	if want := []segment{{64, []byte{1, 2, 0, 0, 0, 3}}, {far, []byte{4}}}; err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %v and %v, want %v", got, err, want)
	}
	if !bytes.HasPrefix(body, []byte{2, 0, opI32Const, 0xc0, 0, opEnd}) {
		t.Errorf("the address 64 is not a signed number in % x", body)
	}
}

func TestMergeSegmentsRefusesOtherSections(t *testing.T) {
	for name, body := range map[string][]byte{
		"overlapping": writeSegments([]segment{{8, []byte{1, 2}}, {9, []byte{3}}}),
		"truncated":   {1, 0, opI32Const, 8, opEnd, 2, 1},
		"passive":     {1, 1, 1, 7},
	} {
		if _, err := mergeSegments(body); !errors.Is(err, errSegments) {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
