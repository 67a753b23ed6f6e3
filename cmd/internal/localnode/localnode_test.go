package localnode

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/internal/datadir"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/wallet"
)

func TestMain(m *testing.M) { os.Exit(testenv.Run(m)) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// started leaves the files of a node that has run, in a folder below the home directory.
func started(t *testing.T, folder string, p *chain.Params, last Start) Node {
	t.Helper()
	home, err := os.UserHomeDir()
	must(t, err)
	dir := filepath.Join(home, folder)
	must(t, os.MkdirAll(dir, 0o700))
	rules, err := json.Marshal(p)
	must(t, err)
	testfile.Write(t, filepath.Join(dir, datadir.Network), rules)
	testfile.Write(t, filepath.Join(dir, datadir.HostKey), "key")
	must(t, last.Write(dir))
	must(t, At(dir).Register())
	return At(dir)
}

func TestNeedsDefaultsOnlyIfEveryStartHasFailed(t *testing.T) {
	for _, c := range []struct {
		folder string
		files  []string // besides the key
		want   bool
	}{
		{".cairn/dev", []string{datadir.Log}, true},
		{".cairn/dev", []string{datadir.Log, datadir.LastStart}, false},
		{".cairn/dev", []string{datadir.LastStart}, false},
		{".cairn/dev", nil, false}, // from a version that wrote neither
		{".cairn/nodes/ben", nil, true},
		{".cairn/nodes/ben", []string{datadir.LastStart}, false},
		{"shop", []string{datadir.Log}, false},
	} {
		dir := filepath.Join(testenv.NewHome(t), c.folder)
		must(t, os.MkdirAll(dir, 0o700))
		for _, name := range append(c.files, datadir.HostKey) {
			testfile.Write(t, filepath.Join(dir, name), "{}")
		}
		if got := At(dir).NeedsDefaults(); got != c.want {
			t.Errorf("%s with %v: %v", c.folder, c.files, got)
		}
	}
}

func TestCheckName(t *testing.T) {
	for _, name := range []string{"ben", "Zoë", "node-2_b", "李", "connie"} {
		must(t, CheckName(name))
	}
	for _, word := range []string{
		"", ".", "..", "../ben", `a\b`, "a/b", "-x", "29421", "a:1", "a.example", "a b", "ben\n", "all", "You", "NUL", "com1",
		"dcrn1qabc", strings.Repeat("a", 25),
	} {
		if dir, err := NamedDir(word); err == nil {
			t.Errorf("%q selects %s", word, dir)
		}
	}
}

func TestListFindsEachKindOfNode(t *testing.T) {
	testenv.NewHome(t)
	usual := started(t, ".cairn/dev", chain.Dev(), Start{Flags: Flags{"name": {"ann"}}})
	ben := started(t, ".cairn/nodes/ben", chain.Dev(), Start{Name: "other"})
	cellar := started(t, "cellar", chain.Dev(), Start{Name: "the laptop"})
	started(t, ".cairn/beside", chain.Dev(), Start{})
	must(t, os.RemoveAll(started(t, "deleted", chain.Dev(), Start{}).Dir))
	for name, want := range map[string]Node{"home": usual, "ann": usual, "BEN": ben, "cellar": cellar} {
		if got, err := List().Find(name); err != nil || got.Dir != want.Dir {
			t.Errorf("%s is %s: %v", name, got.Dir, err)
		}
	}
	_, err := List().Find("deleted")
	if !errors.Is(err, ErrUnknown) || !strings.HasSuffix(err.Error(), "beside, ann, ben, cellar") || len(List()) != 4 {
		t.Errorf("%d nodes: %v", len(List()), err)
	}
	jose := started(t, ".cairn/nodes/Jos\u00e9", chain.Dev(), Start{})
	if got, err := List().Find("jose\u0301"); err != nil || got.Dir != jose.Dir {
		t.Errorf("with a combining accent: %v", err)
	}
	twin := started(t, "old/ben", chain.Dev(), Start{})
	if _, err := List().Find("ben"); errors.Is(err, ErrUnknown) || !strings.Contains(fmt.Sprint(err), twin.Dir) {
		t.Errorf("two nodes are called ben: %v", err)
	}
}

func TestAddressComesOnlyFromOwnNodesAndLabelsOfNetwork(t *testing.T) {
	testenv.NewHome(t)
	p := chain.Dev()
	rosa := p.FormatAddress(chain.Prefunded()[5])
	ben := started(t, ".cairn/nodes/ben", p, Start{Wallet: "savings.json", Labels: []string{"Rosa=" + rosa, "cat=" + rosa}})
	w, err := wallet.Create(ben.Wallet, p.Name, wallet.PrefundedMnemonic, "", wallet.Options{NoPassphrase: true})
	must(t, err)
	first, err := w.Address(wallet.Receive, 0)
	must(t, err)
	started(t, ".cairn/dev", p, Start{Labels: []string{"ben=" + ben.Wallet}})
	started(t, ".cairn/nodes/cat", p, Start{Wallet: ben.Wallet})
	started(t, ".cairn/nodes/dan", chain.Regtest(), Start{Wallet: ben.Wallet})
	for word, want := range map[string]string{
		"ben": p.FormatAddress(first), "rosa": rosa, rosa: rosa, rosa[:20]: "mistyped or truncated",
		"dan": "dan is your node on regtest",
		"cat": "means both", "eve": "your names on dev: Rosa, ben, cat, home", "home": "there is no wallet",
		"kim": "run `cairn node start kim`; for a peer",
	} {
		a, err := List().Address(p, word)
		got := p.FormatAddress(a)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", word, got, want)
		}
	}
}

func TestReadStartAcceptsEditedFilesAndNamesDamagedOnes(t *testing.T) {
	const old = "{\r\n\"peer_port\": 32431, \"flags\": {\"mine\": [\"true\"]}}\r\n"
	dir := t.TempDir()
	for _, text := range []string{old, "\ufeff" + old, testfile.UTF16("\ufeff"+old, binary.LittleEndian)} {
		testfile.Write(t, filepath.Join(dir, datadir.LastStart), text)
		if s, err := ReadStart(dir); err != nil || s.PeerPort != 32431 || s.Complete || s.Flags.Value("mine") != "true" {
			t.Errorf("%q: %+v, %v", text, s, err)
		}
	}
	for _, text := range []string{`{"peer_port": 1,}`, `{"peer_port": 70000}`, "", old + strings.Repeat(" ", maxRecord)} {
		testfile.Write(t, filepath.Join(dir, datadir.LastStart), text)
		if _, err := ReadStart(dir); !strings.Contains(fmt.Sprint(err), "start.json cannot be read") {
			t.Errorf("%.30q: %v", text, err)
		}
	}
}

func TestListTellsNamesakesApart(t *testing.T) {
	testenv.NewHome(t)
	started(t, ".cairn/dev", chain.Dev(), Start{Name: "lena"})
	started(t, ".cairn/nodes/ben", chain.Dev(), Start{})
	started(t, ".cairn/nodes/lena", chain.Regtest(), Start{})
	a, b := started(t, "a/shop", chain.Dev(), Start{}), started(t, "b/shop", chain.Dev(), Start{})
	want := [][2]string{
		{"lena", "lena on dev"}, {"ben", "ben"}, {"lena", "lena on regtest"}, {"shop", "shop in " + a.Dir}, {"shop", "shop in " + b.Dir},
	}
	nodes := List()
	for i := range want {
		if got := [2]string{nodes[i].Label(), nodes[i].String()}; got != want[i] {
			t.Errorf("got %q, want %q", got, want[i])
		}
	}
}

func TestHasRemotePeersIgnoresAllOfLoopback(t *testing.T) {
	for peer, want := range map[string]bool{
		"ben": false, "5999": false, "localhost:5999": false, " 127.0.0.1:5999": false, "127.0.0.2:5999": false, "[::1]:5999": false,
		"/ip6/::1/tcp/5999/p2p/ID": false, "192.0.2.1:5999": true, "[2001:db8::1]:5999": true, "localhost.example.org:5999": true,
	} {
		if got := (Role{Peers: []string{peer}}).HasRemotePeers(); got != want {
			t.Errorf("%q: got %v", peer, got)
		}
	}
}
