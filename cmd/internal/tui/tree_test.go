package tui

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/rpc"
)

// forked returns two nodes that have just agreed again. After block 5, ann had built so many blocks, and ben 4 more.
func forked(t *testing.T, blocks int) *world {
	w := newWorld(t, false, "ann", "ben")
	w.follow("g", 0, 1)
	w.mine(5, "", 0, 1)
	w.pay("tx", "ann", "ben", "coin", 5, 0)
	w.mine(blocks, "", 0)
	w.mine(blocks+4, "", 1)
	w.follow(fmt.Sprint(len(w.tree.order)-1), 0)
	return w
}

func TestTreeDrawsForkThatHeadlineNames(t *testing.T) {
	for _, blocks := range []int{2, 20, 2000} {
		w := forked(t, blocks)
		w.poll()
		lost, won := formatHeight(uint64(5+blocks)), formatHeight(uint64(9+blocks))
		fork := regexp.MustCompile(`○┬─○.*● ` + won + `  ann ben   won\n +╰─○.*○ ` + lost + `  abandoned, fork after 5\n`)
		for _, size := range [][2]int{{60, 15}, {80, 24}, {200, 50}} {
			if text := w.screen(size[0], size[1]).text(); !fork.MatchString(text) {
				t.Errorf("a fork of %d blocks is not drawn:\n%s", blocks, text)
			}
		}
	}
}

// A row's blocks and gaps add up to the length of its branch, and the tips keep their columns.
func TestTreeCountsOmittedBlocks(t *testing.T) {
	row := regexp.MustCompile(`(?m)^ +(?:\S*┬|╰)(\S+) +[\d,]+  `)
	for _, blocks := range []int{2, 3, 9, 10, 11, 57, 120, 1000} {
		w := forked(t, blocks)
		w.poll()
		text := w.screen(80, 24).text()
		var lengths []int
		for _, drawn := range row.FindAllStringSubmatch(text, -1) {
			length := strings.Count(drawn[1], "○") + strings.Count(drawn[1], "●")
			for _, gap := range regexp.MustCompile(`\+\d+`).FindAllString(drawn[1], -1) {
				omitted, _ := strconv.Atoi(gap)
				length += omitted
			}
			lengths = append(lengths, length)
		}
		if !slices.Equal(lengths, []int{blocks + 4, blocks}) || strings.Contains(text, "+1─") {
			t.Errorf("the branches have %v blocks:\n%s", lengths, text)
		}
	}
	w := forked(t, 2000)
	w.poll()
	w.screen(80, 24).expect(t, "○──…──○")
}

func TestHeadlineCallsBlocksOfWinnerHarderUnlessItIsLonger(t *testing.T) {
	for won, want := range map[int]string{1: "1 harder block to 12.", 12: "12 harder blocks to 12.", 13: "13 blocks to 12."} {
		w := newWorld(t, false, "ann", "ben")
		w.follow("g", 0, 1)
		w.mine(12, "", 0)
		w.mine(won, "", 1)
		w.follow(fmt.Sprint(len(w.tree.order)-1), 0)
		w.poll()
		w.screen(80, 24).expect(t, "The branch with more work won, "+want)
	}
}

// Ann's tip is an ancestor of ben's, but she is not behind.
func TestTreeDrawsRejectedBranchBesideTheChain(t *testing.T) {
	w := newWorld(t, false, "ann", "ben")
	w.follow("g", 0, 1)
	w.mine(9, "", 0, 1)
	w.mine(4, "", 1)
	w.nodes[1].rejected = w.block("10")
	w.block("12").Prev = cmdtest.ID("refused")
	w.poll()
	text := w.screen(80, 24).text()
	drawing := regexp.MustCompile(`○──●╮ +9  ann\n +╰─×──×──×──× 13  ben   invalid from 10\n`)
	if !drawing.MatchString(text) || !strings.Contains(text, "ann rejects the branch of ben.") || strings.Contains(text, "behind") {
		t.Error(text)
	}
	if regexp.MustCompile(`× ┤.*ben`).MatchString(text) {
		t.Errorf("ben's branch seems to exclude a shared block:\n%s", text)
	}
}

func TestTreeDrawsNoForkWithoutItsRow(t *testing.T) {
	w, _ := busyWorld(t)
	w.mine(4, "", 0, 1, 2)
	w.grow("2 stale")
	w.poll()
	for height := 15; height < 30; height++ {
		text := w.screen(80, height).text()
		if strings.Contains(text, "○┬") != strings.Contains(text, "abandoned") {
			t.Error(text)
		}
	}
}

// After a restart, a node's timeline has only the last blocks of its branch.
func TestTreeDrawsForkBelowTimeline(t *testing.T) {
	w := forked(t, 20)
	w.block("10").Prev = cmdtest.ID("forgotten")
	w.nodes[0].Answer("getblockheader", rpc.Header{Confirmations: -1})
	w.nodes[0].Answer("getchaintips", []rpc.Tip{{Hash: cmdtest.ID("25"), Height: 25, Branch: 20}})
	w.poll()
	text := w.screen(80, 24).text()
	if !strings.Contains(text, "won, 24 blocks to 20") || !strings.Contains(text, "25  abandoned, fork after 5") {
		t.Error(text)
	}
}

func TestTreeDrawsForkWhilePeerLags(t *testing.T) {
	w := forked(t, 20)
	w.mine(2, "", 0)
	w.poll()
	w.screen(60, 24).expect(t, "○┬─○", "25  abandoned, fork after 5")
}

func TestTreeDoesNotCallSilentPeerBehind(t *testing.T) {
	w := pair(t)
	w.mine(5, "", 0, 1)
	w.follow("-", 1)
	w.mine(8, "", 0)
	w.poll()
	for _, width := range []int{60, 80, 120} {
		s := w.screen(width, 40)
		s.expect(t, "ann   ben last heard at 5", "not heard")
		if strings.Contains(s.text(), "behind") {
			t.Error(s.text())
		}
	}
}
