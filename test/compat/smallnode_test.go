//go:build unix

package compat_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"syscall"
	"testing"

	"cairn/chain"
	"cairn/cmd/cairn/cairntest"
	"cairn/test/testenv"
	"cairn/test/testproc"
)

const (
	smallnodeSource  = "./examples/smallnode"
	smallnodeArchive = "smallnode.tar.gz"
	smallnodeFile    = "smallnode.json" // contains a smallnodeRecord
)

// A smallnodeRecord is what a release's smallnode had when it ended.
type smallnodeRecord struct {
	ID    string   `json:"id"`
	Tip   string   `json:"tip"`
	Flags []string `json:"flags"`
}

func TestSmallnodeKeepsFlagsIDAndTipOfOldReleases(t *testing.T) {
	testenv.SkipIfShort(t)
	program := buildSmallnode(t)
	t.Run("stopped", func(t *testing.T) {
		each(t, since(firstWithSmallnode), func(t *testing.T, r release) {
			checkSmallnode(t, program, r.extract(t, smallnodeArchive))
		})
	})
	// A killed database is too large to record, because Badger has not truncated its logs.
	t.Run("killed", func(t *testing.T) {
		eachBuilt(t, since(firstWithSmallnode), func(t *testing.T, r release) {
			checkSmallnode(t, program, createSmallnode(t, r, syscall.SIGKILL))
		})
	})
}

func TestRecordBaselineOfSmallnode(t *testing.T) {
	if !*record {
		t.Skip("only with -record")
	}
	each(t, since(firstWithSmallnode), func(t *testing.T, r release) {
		if _, err := os.Stat(r.file(smallnodeArchive)); err == nil {
			t.Skip("already recorded")
		}
		r.pack(t, smallnodeArchive, createSmallnode(t, r, syscall.SIGINT))
		checkSmallnode(t, r.build(t, smallnodeSource), r.extract(t, smallnodeArchive))
	})
}

// buildSmallnode returns the smallnode of this tree.
func buildSmallnode(t *testing.T) string {
	program := filepath.Join(t.TempDir(), "smallnode")
	build := exec.Command("go", "build", "-ldflags=-w", "-o", program, smallnodeSource)
	build.Dir = "../.."
	testproc.Output(t, build)
	return program
}

// startSmallnode runs smallnode on the default folder below root, and returns its address.
func startSmallnode(t *testing.T, program, root string) (p *testproc.Process, address string) {
	p = testproc.Background(t, command(t, root, program, "-network-file", "network.json"))
	listens := regexp.MustCompile(`listens (\S+)\n`)
	p.Until("it listens", func() bool { return listens.MatchString(p.Log.String()) })
	return p, listens.FindStringSubmatch(p.Log.String())[1]
}

func smallnodeFlags(t *testing.T, program string) (flags []string) {
	help := testproc.Output(t, command(t, t.TempDir(), program, "-h"))
	for _, found := range regexp.MustCompile(`(?m)^  (-\S+)`).FindAllStringSubmatch(help, -1) {
		flags = append(flags, found[1])
	}
	return flags
}

// createSmallnode lets a release's smallnode follow a payment and a reorganisation, ends it with a signal, and returns
// its home directory.
func createSmallnode(t *testing.T, r release, end os.Signal) (root string) {
	root = t.TempDir()
	n := newNode(t, r.program(t), filepath.Join(t.TempDir(), "miner"))
	n.ask("wallet", "create", "--no-passphrase")
	n.start()
	save(t, filepath.Join(root, "network.json"), n.try("rpc", "getnetworkparams").Out)
	program := r.build(t, smallnodeSource)
	small, address := startSmallnode(t, program, root)
	awaitTip := func() { small.AwaitOutput(" " + must(chain.ParseHash(n.tip())).Short() + "\n") }

	n.ask("peers", "add", address)
	n.ask("mine", "generate", "8")
	n.ask("send", chain.Regtest().FormatAddress(chain.Prefunded()[0]), "5", "--yes")
	n.ask("mine", "generate", "3")
	awaitTip()
	n.ask("mine", "reorg", "1")
	awaitTip()
	small.Stop(end)
	write(t, filepath.Join(root, smallnodeFile), smallnodeRecord{ID: filepath.Base(address), Tip: n.tip(), Flags: smallnodeFlags(t, program)})
	return root
}

// checkSmallnode checks the id and the flags, and that a new node gets the recorded chain from smallnode.
func checkSmallnode(t *testing.T, program, root string) {
	was := read[smallnodeRecord](t, filepath.Join(root, smallnodeFile))
	gone(t, "flag", was.Flags, smallnodeFlags(t, program))
	n := newNode(t, cairntest.Program(t), filepath.Join(t.TempDir(), "new")) // a build can outlast smallnode's time limit
	_, address := startSmallnode(t, program, root)
	if id := filepath.Base(address); id != was.ID {
		t.Errorf("the id was %s, and is %s", was.ID, id)
	}
	n.start("--peer", address)
	n.until("it has the recorded tip", func() bool { return n.tip() == was.Tip })
}
