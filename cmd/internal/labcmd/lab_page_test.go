package labcmd

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/lab/scenario"
	"cairn/rpc/web"
)

func TestLabPageWritesHTMLFileAndStaticSite(t *testing.T) {
	before := simulator
	t.Cleanup(func() { simulator = before })
	dir := t.TempDir()
	simulator = nil
	cmdtest.Run(t, "lab", "page", dir).Expect(t, 1, "make build")
	simulator = []byte("a program")
	cmdtest.Run(t, "lab", "page", dir, "partition", "--seed", "9").Expect(t, 0, "network.html")
	for _, name := range []string{"network.html", "site/index.html"} {
		page, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil || !bytes.Contains(page, []byte(`"seed":9`)) || !bytes.Contains(page, []byte("Two truths")) {
			t.Errorf("%s does not hold the scenario and its seed: %v", name, err)
		}
	}
}

// While the page loads, it shows a partition in which both halves find blocks.
func TestRecordedPartitionHasBlocksOnBothSides(t *testing.T) {
	s, err := scenario.Parse(defaultScenario)
	if err != nil {
		t.Fatal(err)
	}
	p, err := recordPartition(s, 7)
	if err != nil {
		t.Fatal(err)
	}
	left, _ := web.Halves(p.Names)
	found := map[bool]int{}
	for _, b := range p.Blocks {
		if b.At < 0 || b.At > 1 {
			t.Errorf("a block was found at the time %v, want 0 to 1", b.At)
		}
		found[slices.Contains(left, p.Names[b.Node])]++
	}
	if len(left) != 10 || found[true] < 2 || found[false] < 2 || len(p.Links) < 30 {
		t.Errorf("%d nodes on the left, %d links, blocks found on the left: %v", len(left), len(p.Links), found)
	}
}
