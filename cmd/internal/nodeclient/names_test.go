package nodeclient

import (
	"testing"

	"cairn/cmd/internal/valuetext"
)

func TestHasNameAcceptsFullAndShownName(t *testing.T) {
	const agent = "cairn/1(student laptop-room-101-a)"
	for typed, want := range map[string]bool{
		"student laptop-room-101-a":  true,
		"student lapt…-room-101-a":   true,
		"student lapt...-room-101-a": true,
		"student":                    false,
	} {
		if hasName(agent, valuetext.Sanitize(typed)) != want {
			t.Errorf("%q: want %v", typed, want)
		}
	}
	if hasName("cairn/1", "") {
		t.Error("an empty argument selects a node without a name")
	}
}
