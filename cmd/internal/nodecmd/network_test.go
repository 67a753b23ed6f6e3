package nodecmd

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/internal/datadir"
	"cairn/internal/dirlock"
	"cairn/node/finality/validatorkey"
	"cairn/rpc"
	"cairn/wallet"
)

// newNetwork creates a named network whose genesis block is mined at once.
func newNetwork(t *testing.T, words string) *chain.Params {
	t.Helper()
	args := strings.Fields("network new " + words + " --difficulty 2")
	cmdtest.Run(t, args...).Expect(t, cmdutil.ExitOK)
	p, err := localnode.Network(args[2])
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// filesOfUser returns the files below ~/.cairn, except the hidden ones through which all nodes coordinate.
func filesOfUser(t *testing.T) (files []string) {
	t.Helper()
	root, _ := localnode.Root()
	_ = filepath.WalkDir(root, func(path string, d os.DirEntry, err error) error {
		if err == nil && !d.IsDir() && !strings.HasPrefix(d.Name(), ".") {
			files = append(files, filepath.ToSlash(strings.TrimPrefix(path, root)))
		}
		return nil
	})
	return files
}

func TestNetworkNewSetsAndDerivesRules(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	t.Setenv("CAIRN_NETWORK", "club") // before the network exists
	t.Setenv("CAIRN_HALVING", "7")
	p := newNetwork(t, "club --spacing 1m --subsidy 0.00000008 --halving 10 --premine 1000 --maturity 5 --block-size 1.5MB")
	if p.Spacing != 60 || p.HalfLife != 30*60 || p.Ahead != 12*60 || p.Maturity != 5 || p.MaxBlock != 1_500_000 ||
		!localnode.IsDevLike(p) {
		t.Errorf("got %+v", p)
	}
	info := cmdtest.DecodeOK[networkInfo](t, run("network", "show", "--json"))
	if want := rpc.Amount(1000*chain.CRN + 9*8 + 10*(4+2+1)); *info.Supply != want {
		t.Errorf("the supply is %v, want %v", info.Supply, want)
	}
	dir, _ := localnode.UsualDir("club")
	w, err := wallet.Open(localnode.At(dir).Wallet)
	if err != nil {
		t.Fatal(err)
	}
	first, _ := w.Address(wallet.Receive, 0)
	if got := p.Genesis.Coinbase.Outputs; !slices.Equal(got, []chain.Output{{Value: 1000 * chain.CRN, To: first}}) {
		t.Errorf("the genesis block pays %v", got)
	}

	plain := newNetwork(t, "plain")
	if !slices.Equal(plain.Rules(), chain.Dev().Rules()) || plain.Halving != 0 || len(plain.Genesis.Coinbase.Outputs) > 0 {
		t.Errorf("without flags, got %+v", plain)
	}
	if plain.Ports == p.Ports || plain.Ports == chain.Dev().Ports {
		t.Errorf("two networks have the ports %v", plain.Ports)
	}
	run("network", "list").Expect(t, cmdutil.ExitOK, "regtest", "club", "every 60 s", "plain")
}

func TestNetworkNewWithAPrefixHasAddressesOfItsOwn(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	club, dev, key := newNetwork(t, "club --prefix club"), chain.Dev(), chain.Prefunded()[0]
	if got, err := club.ParseAddress(club.FormatAddress(key)); got != key || err != nil {
		t.Errorf("club reads its own address as %v, %v", got, err)
	}
	for _, pair := range [][2]*chain.Params{{club, dev}, {dev, club}} {
		if _, err := pair[0].ParseAddress(pair[1].FormatAddress(key)); err == nil {
			t.Errorf("%s accepts an address of %s", pair[0].Name, pair[1].Name)
		}
	}
	run("network", "show", "club").Expect(t, cmdutil.ExitOK, "begin with club1")
	for _, words := range []string{"unset", "explicit --prefix dcrn"} {
		if p := newNetwork(t, words); p.Prefix != dev.Prefix {
			t.Errorf("%s has the prefix %s", words, p.Prefix)
		}
	}
}

func TestNetworkNewMakesValidatorsNodes(t *testing.T) {
	cmdtest.InEmptyHome(t)
	remote := chain.PublicKey(chain.Prefunded()[0])
	p := newNetwork(t, "senate --validators a,b,far="+remote.String())
	if nodes := localnode.List().Names(); p.Validators.Members[2].Key != remote || !slices.Equal(nodes, []string{"a", "b"}) {
		t.Errorf("the validators are %v, and the nodes %v", p.Validators.Members, nodes)
	}
	for _, m := range p.Validators.Members[:2] {
		n, err := localnode.List().On(p).Find(m.Name)
		if err != nil {
			t.Fatal(err)
		}
		if key, err := validatorkey.Load(n.Dir); err != nil || key.Public() != m.Key {
			t.Errorf("%s lacks its key: %v", m.Name, err)
		}
	}
}

func TestNetworkNewNamesItsOnlyValidator(t *testing.T) {
	cmdtest.InEmptyHome(t)
	cmdtest.Run(t, "network", "new", "class", "--validators", "judge", "--difficulty", "1k").Expect(t, cmdutil.ExitOK,
		"the validator judge alone makes blocks final", "  cairn node start judge\n")
}

func TestNetworkNewRefusesBadInputAndCreatesNothing(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	newNetwork(t, "club --validators ann")
	folder, _ := localnode.UsualDir("notes")
	if err := os.Mkdir(folder, 0o700); err != nil {
		t.Fatal(err)
	}
	before := filesOfUser(t)
	var failures []cmdtest.Failure
	for args, message := range map[string]string{
		"club": "already have a network", "notes": "taken by the folder", "dev": "built-in", "nodes": "reserved", "lab": "reserved",
		"../x": "cannot be a network's name", "Club": "a-z",
		"x --prefix=": "1 to 10 letters", "x --prefix Club": "a to z", "x --prefix c1": "a to z", "x --prefix abcdefghijk": "1 to 10",
		"x --prefix crn": "network main", "x --prefix rcrn": "network regtest", "x --prefix bc": "Bitcoin",
		"x --spacing 0": "--spacing", "x --spacing 1.5": "from 1 to 86400", "x --spacing=": "--spacing",
		"x --subsidy 0": "0.00000001 CRN to 10000 CRN", "x --subsidy 10001": "--subsidy", "x --premine -1": "--premine",
		"x --halving 0": "--halving", "x --maturity soon": "--maturity", "x --block-size 1": "10081", "x --difficulty 2G": "--difficulty",
		"x --halving 2000000000 --subsidy 10000": "supply would exceed", "x --premine 92233720368": "supply would exceed",
		"x --validators b,ann": "such as ann2", "x --validators b,b": "same name", "x --validators home": "home",
		"x --validators all": "reserved", "x --validators=": "1 to 128", "x --depth 3": "add --validators",
		"x --validators b --epoch 1ms": "--epoch", "x --validators b --depth 0": "--depth", "x --validators b=12": "64 hex digits",
	} {
		failures = append(failures, cmdtest.Failure{Args: "network new " + args, Code: cmdutil.ExitFailure, Messages: []string{message}})
	}
	cmdtest.ExpectFailures(t, run, failures)
	if after := filesOfUser(t); !slices.Equal(before, after) {
		t.Errorf("the files were %q, and are %q", before, after)
	}
}

// Rarely, the command finds the genesis block before the interruption. The test then repeats it.
func TestNetworkNewLeavesNothingIfInterrupted(t *testing.T) {
	for range 5 {
		result := interruptNetworkNew(t)
		if result.Code == cmdutil.ExitOK {
			continue
		}
		if files := filesOfUser(t); len(files) > 0 || !strings.Contains(result.Err, "nothing was created") {
			t.Errorf("%q, and it left %q", result.Err, files)
		}
		return
	}
	t.Error("the command was never interrupted")
}

// interruptNetworkNew interrupts the command as soon as it has drafted both wallets, and so while it mines.
func interruptNetworkNew(t *testing.T) cmdtest.Result {
	cmdtest.InEmptyHome(t)
	isNoWallet := func(file string) bool { return filepath.Base(file) != "wallet.json" }
	ctx, cancel := context.WithCancel(t.Context())
	var watcher sync.WaitGroup
	defer watcher.Wait()
	defer cancel()
	watcher.Go(func() {
		for ctx.Err() == nil {
			if len(slices.DeleteFunc(filesOfUser(t), isNoWallet)) == 2 {
				cancel()
			}
		}
	})
	return cmdtest.RunContext(t, ctx, "network", "new", "club", "--validators", "a", "--difficulty", "1G")
}

func TestGenesisSearchReportsItsProgressOnlyIfItIsSlow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for lasts, want := range map[time.Duration]string{
			time.Second:      "",
			15 * time.Second: "  60M hashes in 12 s; on average, a block needs 600M, or 2 min 0 s",
		} {
			ctx, cancel := context.WithTimeout(t.Context(), lasts)
			var hashes atomic.Uint64
			hashes.Store(60e6)
			last := ""
			reportGenesisSearch(ctx, 600e6, &hashes, func(line string) { last = line })
			cancel()
			if last != want {
				t.Errorf("after %v, the last line is %q", lasts, last)
			}
		}
	})
}

func TestNetworkExampleHasRewardsForMoreThanAYear(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	newNetwork(t, strings.TrimPrefix(newNetworkExample, "  cairn network new "))
	run("network", "show", "club").Expect(t, cmdutil.ExitOK,
		"not worth a fee from block 22000000, after about 3 years", "ends at block 30000000, after about 5 years")
}

func TestNetworkNewRecoversFromACrashBeforeItsLastStep(t *testing.T) {
	cmdtest.InEmptyHome(t)
	newNetwork(t, "club --validators a,b")
	path, _ := localnode.NetworkPath("club")
	draft := filepath.Join(filepath.Dir(path), ".draft")
	if err := os.Mkdir(draft, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(path, filepath.Join(draft, datadir.Network)); err != nil {
		t.Fatal(err)
	}
	p := newNetwork(t, "club --validators a")
	if nodes := localnode.List(); len(nodes) != 1 || !nodes[0].IsOn(p) {
		t.Errorf("the nodes are %v", nodes)
	}
}

func TestNetworkRemoveDeletesOnlyThatNetwork(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	newNetwork(t, "chess --validators ann")
	before := filesOfUser(t)
	newNetwork(t, "club --validators a,b --premine 5")
	whole := filesOfUser(t)
	dir, _ := localnode.NamedDir("b")
	running, err := dirlock.Acquire(dir)
	if err != nil {
		t.Fatal(err)
	}
	run("network", "rm", "club", "--yes").Expect(t, cmdutil.ExitFailure, "b is running", "`cairn node stop --all --network club`")
	_ = running.Release()
	cmdtest.ExpectFailures(t, run, []cmdtest.Failure{
		{"network rm club", cmdutil.ExitFailure, []string{"add --yes"}},
		{"network rm dev --yes", cmdutil.ExitFailure, []string{"built in"}},
		{"network rm ../nodes --yes", cmdutil.ExitFailure, []string{"no network is called"}},
	})
	if left := filesOfUser(t); slices.ContainsFunc(whole, func(file string) bool { return !slices.Contains(left, file) }) {
		t.Fatalf("of %q, only %q are left", whole, left)
	}

	if got := cmdtest.DecodeOK[removedNetwork](t, run("network", "rm", "club", "--yes", "--json")); len(got.Nodes) != 3 {
		t.Errorf("removed %+v", got)
	}
	if after := filesOfUser(t); !slices.Equal(before, after) {
		t.Errorf("the files were %q, and are %q", before, after)
	}
	newNetwork(t, "club --validators a,b")
}
