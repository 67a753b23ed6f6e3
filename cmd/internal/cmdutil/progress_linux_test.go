package cmdutil

import (
	"io"
	"strings"
	"testing"

	"charm.land/lipgloss/v2"

	"cairn/test/testproc"
)

func TestNewBarKeepsToOneLine(t *testing.T) {
	for columns, isWhole := range map[int]bool{30: false, 200: true, 0: true} {
		keys, own, err := testproc.OpenPTY(uint16(columns))
		if err != nil {
			t.Fatal(err)
		}
		defer keys.Close()
		_ = NewBar(own, 1000, "finding blocks", "blocks").Add(500)
		_ = own.Close()
		raw, _ := io.ReadAll(keys) // a closed terminal ends with an error
		shown := string(raw)
		if !strings.Contains(shown, "\rfinding blocks") || strings.Contains(shown, "blocks/s") != isWhole {
			t.Errorf("%d columns: %q", columns, shown)
		}
		for frame := range strings.SplitSeq(shown, "\r") {
			if columns > 0 && lipgloss.Width(frame) >= columns {
				t.Errorf("%d columns cannot hold %q", columns, frame)
			}
		}
	}
}
