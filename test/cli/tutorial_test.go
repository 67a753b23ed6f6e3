//go:build unix

package cli_test

import (
	"strings"
	"testing"

	"cairn/test/testfile"
)

// newTutorialReader returns a reader with settings that apply only to a single node, and that a lab must ignore.
func newTutorialReader(t *testing.T) *reader {
	t.Parallel()
	// Before the heal, node3 has stopped mining, so the other side only needs time to win.
	overtake := typing("cairn rpc waitforblockheight $(($(cairn rpc getblockcount --node node3) + 3)) --node node1")
	r := newReader(newUser(t), pauses{"cairn lab heal": overtake})
	leaveDev(r)
	r.env = append(r.env, "CAIRN_NETWORK=regtest", "CAIRN_METRICS=127.0.0.1:1")
	return r
}

const scenarioChapter = "\n## Write a scenario\n"

func TestTutorialOnRealNodes(t *testing.T) {
	text, _, _ := strings.Cut(page(t, "tutorial.md"), scenarioChapter)
	newTutorialReader(t).follow(transcript(t, text))
}

func TestTutorialInTheSimulator(t *testing.T) {
	_, text, _ := strings.Cut(page(t, "tutorial.md"), scenarioChapter)
	steps := transcript(t, text)
	if testing.Short() {
		steps = steps[:2] // the others take seconds of CPU time
	}
	r := newTutorialReader(t)
	testfile.Write(t, r.path("split.scenario"), codeBlocks(t, text, "")[0])
	r.follow(steps)
}
