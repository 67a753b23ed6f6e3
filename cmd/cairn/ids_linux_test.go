package main

import (
	"encoding/hex"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/datadir"
	"cairn/regtest"
	"cairn/test/testenv"
	"cairn/wallet"
)

// idInputs has a line for each place that accepts an id. None changes the node.
var idInputs = []string{
	"explain ID", "block ID", "tx ID", "wait ID --timeout 1ms --json", "proof ID --json", "proof EARLY --block ID",
	"verify-proof PROOF --txid ID",
	"bump ID --dry-run", "cancel ID --dry-run", "mine reorg 999 --drop ID", "mine reorg 999 --double-spend ID",
	"rpc getconvergence ID", `rpc gettxoutproof ["ID"]`,
}

var idLists = []string{"wallet history --limit 0", "mempool", "tips", "block", "status", "explain fork", "network show"}

var (
	shownID = regexp.MustCompile(`…[0-9a-f]{8}\b`)
	wholeID = regexp.MustCompile(`\b[0-9a-f]{64}\b`)
)

func TestEveryShownIDWorksInTheNextCommand(t *testing.T) {
	testenv.SkipIfShort(t)
	w := newIDWorld(t)
	w.reachEveryState()
	cmdtest.RunOnTerminal(t, "wallet", "history", "--limit", "0").
		Expect(t, cmdutil.ExitOK, "waiting again", "deep", "lost:", "held:", "replaced:", "canceled:", "conflicted:", "undone:")
	cmdtest.RunOnTerminal(t, "tips").Expect(t, cmdutil.ExitOK, "active", "valid-fork", "headers-only", "invalid")
	w.readScreens()
	w.enterAll()

	for range 7 { // rules the payments out, after which the node no longer tries them
		w.mine()
	}
	w.readScreens()
	maps.Copy(w.shown, w.read("wait "+w.paid.ID().String()))
	w.restart()
	w.enterAll()

	cmdtest.Run(t, "watch", valuetext.Short(w.early.ID()), "--until", "1").Expect(t, cmdutil.ExitOK)
	cmdtest.Run(t, "rpc", "reconsiderblock", valuetext.Short(w.invalid)).Expect(t, cmdutil.ExitOK)
	cmdtest.Run(t, "tips").ExpectAbsent(t, "invalid")

	w.enterCollidingID()
	w.enterIDsBeforeTheyArrive()
}

func TestEveryPlaceForAnIDIsInIDInputs(t *testing.T) {
	placeholder := regexp.MustCompile(`(^|[ [{])(TX)?ID\b`)
	for queue := rootCommand().Commands(); len(queue) > 0; queue = slices.Concat(queue[1:], queue[0].Commands()) {
		cmd := queue[0]
		expect := func(place string) {
			isListed := func(line string) bool {
				return strings.HasPrefix(line, pathBelowRoot(cmd)+" ") && strings.Contains(line, place)
			}
			if cmd.Name() != "watch" && !slices.ContainsFunc(idInputs, isListed) { // it ends only for a confirmed payment
				t.Errorf("idInputs lacks %s with %s", cmd.CommandPath(), place)
			}
		}
		if placeholder.MatchString(cmd.Use) {
			expect(cmd.Name() + " ID")
		}
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if name, _ := pflag.UnquoteUsage(f); placeholder.MatchString(name) {
				expect("--" + f.Name + " ID")
			}
		})
	}
}

// An idWorld is a world on disk, without a proxy, whose user notes every abbreviated id that a terminal shows.
type idWorld struct {
	*world
	invalid, header chain.Hash        // the latter has no block, so a restart erases it
	proof           string            // of the payment early
	shown           map[string]string // whole ids, as a pipe gets them, by their abbreviations
}

func newIDWorld(t *testing.T) *idWorld {
	t.Chdir(testenv.NewHome(t))
	t.Setenv("CAIRN_NETWORK", "regtest")
	w := &idWorld{world: &world{T: t, p: chain.Regtest(), caches: map[cacheAge][]byte{}}, shown: map[string]string{}}
	var err error
	w.dir, err = localnode.UsualDir(w.p.Name)
	w.must(err)
	w.must(os.MkdirAll(w.dir, 0o700))
	_, err = wallet.Create(filepath.Join(w.dir, datadir.Wallet), w.p.Name, walletWords, "", wallet.Options{NoPassphrase: true})
	w.must(err)
	w.keys, err = wallet.Derive(walletWords, w.p.Name)
	w.must(err)
	w.start()
	t.Cleanup(func() { w.must(w.node.Close()) })
	return w
}

func (w *idWorld) start() {
	var err error
	w.node, err = regtest.Start(regtest.Config{Dir: w.dir})
	w.must(err)
	w.client = w.node.Client()
}

// restart makes the node forget the beginnings of the ids of confirmed payments.
func (w *idWorld) restart() {
	w.must(w.node.Close())
	w.start()
}

// reachEveryState lets the side branch of a world win, and adds the states that this leaves out.
func (w *idWorld) reachEveryState() {
	w.buildChain()
	w.fillMempool()
	w.proof = ask[string](w.world, "gettxoutproof", []chain.Hash{w.early.ID()})
	w.submit(w.walletPays(1, usualFee, 3, chaintest.Outs(w.paid, 0)[0])) // its parent loses
	w.submit(w.walletPays(1, usualFee, 4, w.reward(5)))                  // its reward is undone
	w.submit(w.strangerPays(4, usualFee, w.address(wallet.Receive, 5)))
	w.remember(currentCache)
	w.mineOn(w.mineOn(w.side.ID(), w.strangerPays(4, 9*usualFee, chaintest.Address(shopKey))).ID())

	lost := w.walletPays(2, usualFee, 5, w.reward(3)) // only the journal has it
	w.must(w.openWallet().Record(wallet.Record{Tx: lost, Made: true, Time: int64(w.side.Header.Time)}))

	w.invalid = w.mineOn(w.blocks[2].ID(), w.strangerPays(5, usualFee, chaintest.Address(shopKey))).ID()
	ask[any](w.world, "invalidateblock", w.invalid)
	unsent := chaintest.Block(w.p, w.states[w.blocks[3].ID()], chaintest.Plan{Name: "header", Gap: 1})
	ask[any](w.world, "submitheader", hex.EncodeToString(unsent.Bytes()[:chain.HeaderSize]))
	w.header = unsent.ID()
}

// readScreens notes the ids of all lists, and those in the details of each id in a list.
func (w *idWorld) readScreens() {
	listed := map[string]string{}
	for _, line := range idLists {
		maps.Copy(listed, w.read(line))
	}
	for _, whole := range listed {
		for _, command := range []string{"explain ", "block ", "tx "} {
			maps.Copy(w.shown, w.read(command+whole))
		}
	}
	maps.Copy(w.shown, listed)
}

// read returns the ids that a command abbreviates on a terminal. A pipe must get all of them whole.
func (w *idWorld) read(line string) map[string]string {
	args, ids := strings.Fields(line), map[string]string{}
	shown := shownID.FindAllString(cmdtest.RunOnTerminal(w.T, args...).Out, -1)
	if len(shown) == 0 {
		return nil
	}
	piped := cmdtest.Run(w.T, args...).Out
	wholes := wholeID.FindAllString(piped, -1)
	for _, short := range shown {
		i := slices.IndexFunc(wholes, func(whole string) bool { return strings.HasSuffix(whole, strings.TrimPrefix(short, "…")) })
		if i < 0 || strings.Contains(piped, short) {
			w.Errorf("cairn %s abbreviates %s in a pipe:\n%s", line, short, piped)
			continue
		}
		ids[short] = wholes[i]
	}
	return ids
}

// enterAll gives each id to each line of idInputs.
func (w *idWorld) enterAll() {
	for _, short := range slices.Sorted(maps.Keys(w.shown)) {
		if whole := w.shown[short]; whole == w.header.String() && cmdtest.Run(w.T, "explain", whole).Code != cmdutil.ExitOK {
			continue
		}
		for _, line := range idInputs {
			w.enter(line, short)
		}
	}
}

// enter requires that a command names the whole id, or else gives the same result as for the whole id.
func (w *idWorld) enter(line, short string) {
	line = strings.NewReplacer("EARLY", w.early.ID().String(), "PROOF", w.proof).Replace(line)
	run := func(id string) cmdtest.Result {
		return cmdtest.Run(w.T, strings.Fields(strings.ReplaceAll(line, "ID", id))...)
	}
	whole := w.shown[short]
	got := run(short)
	if strings.Contains(got.Out+got.Err, whole) {
		return
	}
	if want := run(whole); got != want {
		w.Errorf("cairn %s with %s:\n%+v\nwith %s:\n%+v", line, short, got, whole, want)
	}
}

// enterCollidingID confirms a payment whose first four digits are the last four of an older block.
func (w *idWorld) enterCollidingID() {
	blocks := map[string]chain.Hash{}
	for _, b := range w.blocks {
		blocks[b.ID().String()[nodeclient.IDDigits-4:]] = b.ID()
	}
	var tx *chain.Tx
	var block chain.Hash
	for fee := chain.Amount(usualFee); block == (chain.Hash{}); fee++ {
		tx = w.strangerPays(6, fee, chaintest.Address(shopKey))
		block = blocks[tx.ID().String()[:4]]
	}
	w.mine(tx)
	w.restart()
	whole := tx.ID().String()
	for _, command := range []string{"tx", "explain", "proof"} {
		cmdtest.Run(w.T, command, "0x"+whole[:4]).Expect(w.T, cmdutil.ExitFailure, "is ambiguous", whole, block.String())
	}
	cmdtest.Run(w.T, "tx", whole[:4]+"…").Expect(w.T, cmdutil.ExitOK, whole)
	cmdtest.Run(w.T, "block", "…"+whole[:4]).Expect(w.T, cmdutil.ExitOK, block.String())
	for _, command := range []string{"wait", "watch"} {
		cmdtest.Run(w.T, command, whole[:4]).Expect(w.T, cmdutil.ExitUsage, "eight digits")
	}
	cmdtest.Run(w.T, "wait", whole[:8], "--timeout", "1ms").Expect(w.T, cmdutil.ExitUnknown, "found payment "+whole, "not confirmed yet")
}

// enterIDsBeforeTheyArrive waits for payments that the node gets later, just before a restart.
func (w *idWorld) enterIDsBeforeTheyArrive() {
	for i, line := range []string{"wait FIRST --confirmations 1", "wait LAST --confirmations 1", "watch FIRST --until 1"} {
		tx := w.strangerPays(7+i, usualFee, chaintest.Address(shopKey))
		args := strings.Fields(strings.NewReplacer("FIRST", tx.ID().String()[:8], "LAST", tx.ID().Short()).Replace(line))
		notes := &noteTrigger{text: "looking for " + args[1], then: func() {
			w.mine(tx)
			w.restart()
		}}
		root := rootCommand()
		root.SetOut(io.Discard)
		root.SetErr(notes)
		_, err := cmdutil.RunLine(w.Context(), root, args)
		if err != nil || !strings.Contains(notes.written, "found payment "+tx.ID().String()) {
			w.Errorf("cairn %s: %v\n%s", line, err, notes.written)
		}
	}
}

// A noteTrigger collects a command's notes, and calls a function when one contains a text.
type noteTrigger struct {
	text    string
	then    func()
	written string
}

func (n *noteTrigger) Write(note []byte) (int, error) {
	if strings.Contains(string(note), n.text) {
		n.then()
	}
	n.written += string(note)
	return len(note), nil
}
