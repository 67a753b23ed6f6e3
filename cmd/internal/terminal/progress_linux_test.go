package terminal

import (
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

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
		synctest.Test(t, func(*testing.T) {
			bar := NewBar(own, 1000, "finding blocks", "blocks")
			_ = bar.Add(1)
			time.Sleep(ProgressDelay)
			_ = bar.Add(499)
		})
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

func TestNewBarDrawsNothingForShortWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		bar := NewBar(&out, 1000, "finding blocks", "blocks")
		time.Sleep(ProgressDelay - time.Millisecond)
		_, _ = bar.Add(500), bar.Finish()
		if out.Len() > 0 {
			t.Errorf("%q", out.String())
		}
	})
}

func TestNewBarMeasuresTheRateFromItsCreation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		bar := NewBar(&out, 1000, "finding blocks", "blocks")
		time.Sleep(2 * time.Second)
		_ = bar.Add(500)
		if !strings.Contains(out.String(), "(250 blocks/s)") {
			t.Errorf("%q", out.String())
		}
	})
}
