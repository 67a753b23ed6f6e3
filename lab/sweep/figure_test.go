package sweep

import (
	"strings"
	"testing"
)

func TestFigureShowsZeroOnLogarithmicAxis(t *testing.T) {
	dots := []dot{{1, 0.5, 0.4, 0.6}, {2, 0.001, 0, 0.002}, {3, 0, 0, 0.0005}}
	f := &Figure{x: newScale([]float64{1, 3}, false), lines: []line{{dots: dots, joined: true}}}
	f.layOutYAxis()
	svg := f.SVG()
	if !f.y.logarithmic || strings.Count(svg, `class="dot"`) != len(dots) || !strings.Contains(svg, `"end">0<`) {
		t.Errorf("want a logarithmic axis with a tick at 0, and %d dots:\n%s", len(dots), svg)
	}
	if zero, lowest := f.y.position(0), f.y.position(0.001); zero != 0 || lowest < 0.1 {
		t.Errorf("0 is at %v of the axis, and the lowest other mean at %v", zero, lowest)
	}
}

func TestFigureShowsSettingsAsStatements(t *testing.T) {
	const text = "nodes 3\nuntil 4s\nat 2s heal\n"
	for want, sets := range map[string][]string{
		">confirmed N deep<": {"confirmed _ deep=1,2"},
		">at 3s heal<":       {"links=0s", "at _ heal=2s,3s"},
		">30 20 60<":         {"power=20 20 60,30 20 60"},
	} {
		table, points := swept(t, text, 1, sets...)
		if svg := table.Figure("blocks", points).SVG(); !strings.Contains(svg, want) {
			t.Errorf("the figure lacks %s:\n%s", want, svg)
		}
	}
}
