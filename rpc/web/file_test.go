package web

import (
	"strings"
	"testing"
)

func TestReportFileIsSelfContained(t *testing.T) {
	page, err := File("<b>title</b>", []byte(`{"a":"\u003c"}`))
	if err != nil {
		t.Fatal(err)
	}
	text := string(page)
	for _, elsewhere := range []string{`src="`, `href="./`, "<b>title", "frame-ancestors"} {
		if strings.Contains(text, elsewhere) {
			t.Errorf("the file has %s", elsewhere)
		}
	}
	for _, kind := range []string{"<script>", `<script type="module" async>`, "<style>"} {
		_, rest, _ := strings.Cut(text, kind)
		content, _, ended := strings.Cut(rest, "</")
		if kind != "<style>" {
			content, _, ended = strings.Cut(rest, "</script>")
		}
		if !ended || len(content) < 1000 || !strings.Contains(text, digest(content)) {
			t.Errorf("the policy does not allow what stands in %s", kind)
		}
	}
	if _, err := File("", []byte("<")); err == nil {
		t.Error("a recording that could end its element is taken")
	}
}

func TestSimulationFileIsSelfContained(t *testing.T) {
	s := Simulation{Title: "<b>title</b>", Program: []byte("program"), Scenario: "nodes ann # </script>\nuntil 5s", Seed: 7}
	page, err := s.File()
	if err != nil {
		t.Fatal(err)
	}
	text := string(page)
	for _, elsewhere := range []string{`src="`, `href="./`, "<b>title", "# </script>"} {
		if strings.Contains(text, elsewhere) {
			t.Errorf("the file has %s", elsewhere)
		}
	}
	for _, id := range []string{"simulation", "worker", "program"} {
		if strings.Count(text, `id="`+id+`"`) != 1 {
			t.Errorf("the file has no element %s, or several", id)
		}
	}
	files, err := s.Site()
	if err != nil {
		t.Fatal(err)
	}
	_, address, _ := strings.Cut(string(files["index.html"]), `"program":"`)
	address, _, _ = strings.Cut(address, `"`)
	if string(files[address]) != "program" {
		t.Errorf("index.html names %q, which is not the program", address)
	}
}
