package nodename

import "testing"

func TestShown(t *testing.T) {
	for agent, want := range map[string]string{
		"cairn/1":                            "",
		"cairn/1()":                          "",
		"cairn/1(ann)":                       "ann",
		"/cairn:1(ann)/":                     "ann",
		"cairn/1(ann (laptop))":              "ann (laptop)",
		"cairn/1(student-laptop-room-101a)":  "student-laptop-room-101a",
		"cairn/1(student-laptop-room-101-a)": "student-lapt…-room-101-a",
		"cairn/1(ééééééééééééxxxxüüüüüüüüüüü)": "éééééééééééé…üüüüüüüüüüü",
		"cairn/1(the-agent-was-cut-before-it":  "the-agent-wa…t-before-it",
	} {
		if got := Shown(agent); got != want {
			t.Errorf("%q is shown as %q, want %q", agent, got, want)
		}
	}
}
