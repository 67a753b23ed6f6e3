package target_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/target"
	"cairn/internal/datadir"
	"cairn/internal/dirlock"
	"cairn/lab/labdir"
	"cairn/test/testenv"
	"cairn/test/testfile"
)

func TestMain(m *testing.M) { testenv.Run(m) }

// The folders of some nodes, from the home directory.
const (
	devHome     = ".cairn/dev"
	regtestHome = ".cairn/regtest"
	ben         = ".cairn/nodes/ben"
	cat         = ".cairn/nodes/cat"
	usualLab    = ".cairn/lab"
)

// A home is an empty home directory, which is also the current folder.
type home struct {
	*testing.T
	dir string
}

func newHome(t *testing.T) home {
	h := home{t, testenv.NewHome(t)}
	t.Chdir(h.dir)
	return h
}

func (h home) must(err error) {
	h.Helper()
	if err != nil {
		h.Fatal(err)
	}
}

func (h home) path(names ...string) string { return filepath.Join(h.dir, filepath.Join(names...)) }

// short returns a text with ~ for the home directory, slashes in paths, and no quotes.
func (h home) short(text string) string {
	return strings.NewReplacer(h.dir, "~", `\`, "/", "'", "", `"`, "").Replace(text)
}

func (h home) write(dir, name, text string) {
	h.must(os.MkdirAll(h.path(dir), 0o700))
	testfile.Write(h, h.path(dir, name), text)
}

func (h home) writeJSON(dir, name string, v any) {
	raw, err := json.Marshal(v)
	h.must(err)
	h.write(dir, name, string(raw))
}

// stopped leaves the files of a node that has run in a folder.
func (h home) stopped(dir string, p *chain.Params) {
	h.write(dir, datadir.HostKey, "key")
	h.writeJSON(dir, datadir.Network, p)
	h.must(localnode.At(h.path(dir)).Register())
}

// running is like stopped, but also holds the folder, and announces an RPC address, at which nothing is called.
func (h home) running(dir string, p *chain.Params, address string) {
	h.stopped(dir, p)
	h.write(dir, datadir.RPCAddr, address+"\n")
	h.hold(dir)
}

func (h home) hold(dir string) {
	lock, err := dirlock.Acquire(h.path(dir))
	h.must(err)
	h.Cleanup(func() { h.must(lock.Release()) })
}

// lab describes a running lab, whose only node is node1.
func (h home) lab(dir, address string) {
	h.writeJSON(dir, "network.json", chain.Regtest())
	h.writeJSON(dir, labdir.StateFile, map[string]any{
		"dir": h.path(dir), "network_file": h.path(dir, "network.json"),
		"nodes": []any{map[string]any{
			"name": "node1", "rpc": address, "data_dir": h.path(dir, "node1"), "wallet": h.path(dir, "node1", datadir.Wallet),
		}},
	})
	h.hold(dir)
}

// sources contains the mark with which request recognises each source.
var sources = map[string]target.Source{"--": target.FromCommandLine, "$": target.FromEnvironment, "file:": target.FromFile}

// request parses settings such as "--node=ben $network=dev file:rpc=1005".
func (h home) request(settings string) target.Request {
	r := target.Request{Command: "cairn send", IsClient: true, Network: target.Setting{Value: target.DefaultNetwork}}
	r.ReadNetwork = func(path string) (*chain.Params, error) { return chain.ParseParams(testfile.Read(h, path)) }
	for flag, s := range r.Settings() {
		s.Flag = flag
		for mark, source := range sources {
			for word := range strings.FieldsSeq(settings) {
				if value, ok := strings.CutPrefix(word, mark+flag+"="); ok {
					s.Value, s.From = value, source
				}
			}
		}
	}
	for _, s := range []*target.Setting{&r.Lab, &r.NetworkFile, &r.DataDir, &r.Config, &r.Cookie, &r.Wallet} {
		s.IsPath = true
	}
	return r
}

func (h home) resolve(settings string) target.Target {
	h.Helper()
	t, err := target.Resolve(h.request(settings))
	h.must(err)
	return t
}

// expect fails the test unless a result is the wanted text, or its error contains what follows "error: " in that text.
func (h home) expect(subject, got string, err error, want string) {
	h.Helper()
	cause, mustFail := strings.CutPrefix(want, "error: ")
	switch {
	case err != nil && (!mustFail || !strings.Contains(h.short(err.Error()), cause)):
		h.Errorf("%s: %v, want %s", subject, err, want)
	case err == nil && h.short(got) != want:
		h.Errorf("%s: %s, want %s", subject, h.short(got), want)
	}
}
