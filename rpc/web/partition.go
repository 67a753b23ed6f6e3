package web

import (
	"fmt"
	"html"
	"math"
	"strings"
)

// Partition is a recording of a network that is divided into a left and a right half. The page shows the recording as
// an animation until the simulator has been loaded. The animation needs no script, so browsers show it before they
// have received the whole page.
type Partition struct {
	Names  []string
	Links  [][2]int32 // pairs of connected nodes, as indexes in Names
	Blocks []Found    // blocks found during the partition, oldest first
}

// Found records when a block was found, and by which node.
type Found struct {
	At   float64 // time since the partition began, as a fraction of its duration
	Node int     // index in Partition.Names
}

// Size of the drawing in SVG units. It must match ringLayout in web/src/model/layout.ts.
const (
	wide = 900.0
	high = 500.0
)

type point struct{ x, y float64 }

// places returns the position and the radius of the nodes in the drawing. They must match ringLayout in
// web/src/model/layout.ts, so that the nodes do not move when the simulation replaces the animation.
func places(nodes int) (list []point, radius float64) {
	gap := 2 * math.Pi * (high/2 - 66) / float64(max(1, nodes))
	radius = min(33, max(15, gap*0.42))
	stone := 0.0
	if nodes <= 10 {
		stone = radius * 0.7
	}
	rx, ry := min(wide*0.37, wide/2-radius-8), (high-stone)/2-radius*1.75
	for i := range nodes {
		angle := math.Pi * (1 + float64(1+2*i)/float64(nodes))
		if nodes == 2 {
			angle = math.Pi * float64(1+i)
		}
		list = append(list, point{wide/2 + rx*math.Cos(angle), (high-stone)/2 + ry*math.Sin(angle)})
	}
	return list, radius
}

// Halves divides the nodes into those that the page draws on the left, and those that it draws on the right.
func Halves(names []string) (left, right []string) {
	at, _ := places(len(names))
	for i, name := range names {
		if onLeft(at[i]) {
			left = append(left, name)
		} else {
			right = append(right, name)
		}
	}
	return left, right
}

func onLeft(p point) bool { return p.x < wide/2-1 }

// Duration of the animation in seconds, and the times at which the partition begins and ends, as fractions of this
// duration. The animation then repeats.
const (
	cycle  = 7
	cutAt  = 0.04
	healAt = 0.86
)

// during returns an SVG element that animates an attribute of its parent. The parameters from and to are times, as
// fractions of a cycle. Between these times, the attribute has the value of the parameter on, and otherwise that of
// off.
func during(from, to float64, attribute, off, on string) string {
	return fmt.Sprintf(`<animate attributeName="%s" values="%s;%s;%s" keyTimes="0;%.3f;%.3f" dur="%ds" `+
		`calcMode="discrete" repeatCount="indefinite"/>`,
		attribute, off, on, off, from, to, cycle)
}

// html returns the HTML of the animation. Its elements have the same CSS classes as those of the play page.
func (p *Partition) html(title string) string {
	var b strings.Builder
	fmt.Fprintf(&b,
		`<header class="bar"><span class="brand">Cairn</span></header><main class="play"><header class="narration quiet"><h1>%s</h1>`+
			`%s</header><section class="net"><svg class="net-drawing" viewBox="0 0 %g %g" aria-hidden="true">`, html.EscapeString(title),
		status(nil, "This is a recording of a partition. The network starts in a moment."), wide, high)
	at, radius := places(len(p.Names))
	for _, ends := range p.Links {
		from, to := at[ends[0]], at[ends[1]]
		b.WriteString(`<g class="link">`)
		if onLeft(from) != onLeft(to) {
			b.WriteString(during(cutAt, healAt, "class", "link", "link cut"))
		}
		fmt.Fprintf(&b, `<line x1="%.1f" y1="%.1f" x2="%.1f" y2="%.1f"/></g>`, from.x, from.y, to.x, to.y)
	}
	for i, name := range p.Names {
		size := min(radius*0.5, radius*2.35/float64(max(1, len(name))))
		fmt.Fprintf(&b, `<g class="node"><circle data-face="common" cx="%.1f" cy="%.1f" r="%.1f"/><text class="name" `+
			`x="%.1f" y="%.1f" font-size="%.1f">%s</text></g>`,
			at[i].x, at[i].y, radius, at[i].x, at[i].y, size, html.EscapeString(name))
	}
	p.found(&b, at, radius)
	b.WriteString(`</svg></section><section class="time"></section></main>`)
	return b.String()
}

// found writes the elements that show which node finds a block, and how many blocks each half has found.
func (p *Partition) found(b *strings.Builder, at []point, radius float64) {
	share := func(block Found) float64 { return cutAt + block.At*(healAt-cutAt) }
	var halves [2][]float64 // times at which each half found its blocks, as fractions of a cycle
	for _, block := range p.Blocks {
		from := share(block)
		fmt.Fprintf(b, `<circle class="halo" cx="%.1f" cy="%.1f" r="%.1f" visibility="hidden">%s</circle>`,
			at[block.Node].x, at[block.Node].y, radius*1.5, during(from, from+0.05, "visibility", "hidden", "visible"))
		half := 1
		if onLeft(at[block.Node]) {
			half = 0
		}
		halves[half] = append(halves[half], from)
	}
	for half, times := range halves {
		x := wide * (0.27 + 0.46*float64(half))
		for i, from := range times {
			to, blocks := healAt, "blocks"
			if i+1 < len(times) {
				to = times[i+1]
			}
			if i == 0 {
				blocks = "block"
			}
			fmt.Fprintf(b, `<text class="word" x="%.0f" y="%.0f" font-size="20" visibility="hidden">%d %s%s</text>`,
				x, high/2, i+1, blocks, during(from, to, "visibility", "hidden", "visible"))
		}
	}
}
