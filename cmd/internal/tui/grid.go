package tui

import "strings"

// Directions in which a line leaves a place of a grid.
const (
	up = 1 << iota
	down
	west
	east
)

// lineGlyphs contains the character for each combination of directions.
var lineGlyphs = []rune(" │││─╯╮┤─╰╭├─┴┬┼")

// grid is a drawing of lines and single characters. Lines that meet are joined.
type grid [][]place

type place struct {
	directions int
	glyph      rune // hides the lines, unless it is 0
	tone       style
}

func newGrid(width, height int) grid {
	g := make(grid, height)
	for y := range g {
		g[y] = make([]place, width)
	}
	return g
}

// mark adds directions to a place. The first line there determines the colour.
func (g grid) mark(x, y, directions int, tone style) {
	if p := &g[y][x]; p.directions == 0 {
		p.directions, p.tone = directions, tone
	} else {
		p.directions |= directions
	}
}

// horizontal draws a line in row y, from the left column to the right one.
func (g grid) horizontal(from, to, y int, tone style) {
	for x := from; x < to; x++ {
		g.mark(x, y, east, tone)
		g.mark(x+1, y, west, tone)
	}
}

// vertical draws a line in column x between two rows.
func (g grid) vertical(x, from, to int, tone style) {
	for y := min(from, to); y < max(from, to); y++ {
		g.mark(x, y, down, tone)
		g.mark(x, y+1, up, tone)
	}
}

func (g grid) put(x, y int, glyph rune, tone style) { g[y][x].glyph, g[y][x].tone = glyph, tone }

// row returns a row as text, without the empty places at its end.
func (g grid) row(y int) string {
	places := g[y]
	for len(places) > 0 && places[len(places)-1] == (place{}) {
		places = places[:len(places)-1]
	}
	var line strings.Builder
	var run []rune
	for x, p := range places {
		if p.glyph == 0 {
			p.glyph = lineGlyphs[p.directions]
		}
		run = append(run, p.glyph)
		if x+1 == len(places) || places[x+1].tone != p.tone {
			line.WriteString(p.tone.paint(string(run)))
			run = run[:0]
		}
	}
	return line.String()
}
