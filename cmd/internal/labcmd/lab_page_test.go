package labcmd

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"cairn/cmd/internal/cmdtest"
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
