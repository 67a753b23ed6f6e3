package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"cairn/chain/chaintest"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/walletview"
	"cairn/internal/datadir"
	"cairn/wallet"
)

// A checkedCommand is a command line that the check disturbs.
type checkedCommand struct {
	name      string // the line, with the names of world's payments and addresses
	kind      commandKind
	code      int    // exit code at the start
	ignored   string // JSON fields that differ between equal runs, besides timeFields; allFields leaves the exit code
	isVariant bool   // whether another line runs nearly the same code; CI then tries each event at every fourth step
	execute   func(*stepper) cmdtest.Result
}

type commandKind int

const (
	readsNode commandKind = iota
	readsWallet
	pays
)

const (
	timeFields = "time seconds age milestones stall conditions"
	allFields  = "*"
	// The wallet draws the coins of a payment, and the position of its change.
	drawnFields = "txid txids payments fee change inputs size"
)

var checkedCommands = []checkedCommand{
	{name: "wallet balance", kind: readsWallet},
	{name: "wallet balance --all", isVariant: true, kind: readsWallet},
	{name: "wallet history --limit 0", kind: readsWallet},
	{name: "wallet history --payments --limit 0", isVariant: true, kind: readsWallet},
	{name: "wallet restore --gap 20 --no-passphrase --mnemonic-file words --wallet restored/w", isVariant: true, kind: readsWallet},
	{name: "getwalletbalances", kind: readsWallet},
	{name: "send SHOP --all --dry-run", isVariant: true, kind: readsWallet},
	// These fees would displace the payments of the wallet's copy.
	{name: "send SHOP 1 --fee-rate 90000", kind: pays, ignored: drawnFields},
	{name: "send SHOP --all --fee-rate 90000", isVariant: true, kind: pays, ignored: "txid txids payments"},
	{name: "bump WAITING --fee-rate 90000", kind: pays, ignored: "txid"},
	{name: "cancel WAITING --fee-rate 90000", isVariant: true, kind: pays, ignored: "txid"},
	{name: "tx WAITING"},
	{name: "tx RECEIVED"},
	{name: "tx PAID"},
	{name: "proof RECEIVED --headers headers"},
	{name: "verify-proof early.proof"},
	{name: "wait EARLY --confirmations 2"},
	{name: "wait OWN 7 --confirmations 2"},
	{name: "wait home 7 --confirmations 2"},
	// Two rivals never stand at the same time. Either of them may be the one that the result names.
	{name: "wait PAID REFUND --confirmations 1", code: cmdutil.ExitFailure, ignored: allFields},
	{name: "watch PAID REFUND --until 1", code: cmdutil.ExitFailure, ignored: allFields},
}

// uncheckedCommands lists all other commands by the reason.
var uncheckedCommands = map[string]string{
	"describe a node's objects for people, and no payment or verdict rests on them": "block, mempool, explain, tips, lab explain",
	"only group other commands":                       "config, course, db, finality, lab, mine, network, sim, wallet",
	"pass on the answer to one call":                  "rpc",
	"make the events, with one call":                  "mine generate, mine reorg",
	"need a lab, and read as getwalletbalances":       "lab status, lab up",
	"pay a lab's test coins, which its judge follows": "lab send, lab run",
	"show no payment, balance or depth of a node": `status, risk, regtest, version, man, lab node,
		wallet address, wallet create, wallet list, wallet request, mine bench, mine start, mine status, mine stop,
		node, node list, node logs, node reset, node restart, node rm, node start, node stop,
		peers, peers add, peers ban, peers banned, peers dismiss, peers drop, peers forget, peers off, peers on, peers unban,
		lab cut, lab down, lab hashrate, lab heal, lab kill, lab lose, lab pause, lab power, lab resume, lab skew, lab slow,
		lab start, lab stop, lab turn, lab wipe, course join`,
	"ask no running node about its chain": `config init, course init, course mark, course test,
		db export, db import, db reindex, db verify, finality key, finality network, finality verify,
		lab check, lab generals, lab judge, lab list, lab mark, lab page, lab play, network list, network new, network rm, network show,
		sim check, sim merge, sim race, sim replay, sim run, sim selfish, sim show, sim stale, sim sweep`,
}

func TestDisturbedCommandsAreAllListed(t *testing.T) {
	root := rootCommand()
	listed := map[*cobra.Command]bool{}
	for _, c := range checkedCommands {
		if cmd, _, err := root.Find(strings.Fields(c.name)); err == nil {
			listed[cmd] = true
		}
	}
	for _, names := range uncheckedCommands {
		for name := range strings.SplitSeq(names, ",") {
			cmd, rest, err := root.Find(strings.Fields(name))
			if err != nil || len(rest) > 0 || listed[cmd] {
				t.Errorf("%q is no command, or is listed twice", name)
			}
			listed[cmd] = true
		}
	}
	for queue := slices.Clone(root.Commands()); len(queue) > 0; queue = queue[1:] {
		cmd := queue[0]
		queue = append(queue, cmd.Commands()...)
		if cmd.Runnable() && !listed[cmd] {
			t.Errorf("add `%s` to checkedCommands or uncheckedCommands", cmd.CommandPath())
		}
	}
}

// bind makes a command executable in this world.
func (w *world) bind(c checkedCommand) checkedCommand {
	line := strings.NewReplacer(
		"EARLY", w.early.ID().String(), "PAID", w.paid.ID().String(), "REFUND", w.refund.ID().String(),
		"RECEIVED", w.received.ID().String(), "WAITING", w.waiting.ID().String(),
		"SHOP", w.p.FormatAddress(chaintest.Address(shopKey)), "OWN", w.p.FormatAddress(w.address(wallet.Receive, 1)),
	).Replace(c.name)
	c.execute = func(s *stepper) cmdtest.Result {
		if err := os.RemoveAll("restored"); err != nil {
			return cmdtest.Result{Code: -1, Err: err.Error()}
		}
		return atTerminal(s, line)
	}
	if c.name == "getwalletbalances" {
		c.execute = w.walletBalances
	}
	return c
}

// walletBalances makes the calls with which a lab's node answers getwalletbalances, with a purse and sums.
func (w *world) walletBalances(s *stepper) cmdtest.Result {
	own, err := wallet.Open(filepath.Join(w.dir, datadir.Wallet))
	if err != nil {
		return cmdtest.Result{Code: -1, Err: err.Error()}
	}
	rows, err := w.tracker.ReadParties(s.ctx, []walletview.Party{{Wallet: own, Purse: new(chaintest.Address(purseKey))}}, new(uint64(2)))
	if err != nil {
		return cmdtest.Result{Code: cmdutil.ExitFailure, Err: err.Error()}
	}
	text, _ := json.Marshal(rows) // it has only numbers and texts
	return cmdtest.Result{Out: string(text)}
}

// outcome returns the part of a result that is the same for equal states of the node.
func (c checkedCommand) outcome(r cmdtest.Result) string {
	if c.ignored == allFields {
		return fmt.Sprint("exit ", r.Code)
	}
	var value any
	if json.Unmarshal([]byte(r.Out), &value) != nil {
		value = r.Out
	}
	return fmt.Sprintf("exit %d, %s %s", r.Code, canonical(value, strings.Fields(timeFields+" "+c.ignored)), r.Err)
}

// canonical prints a JSON value without some fields. It sorts lists, because a history's order depends on the clock.
func canonical(value any, ignored []string) string {
	var parts []string
	switch v := value.(type) {
	case map[string]any:
		for name, field := range v {
			if !slices.Contains(ignored, name) {
				parts = append(parts, name+"="+canonical(field, ignored))
			}
		}
	case []any:
		for _, element := range v {
			parts = append(parts, canonical(element, ignored))
		}
	default:
		return terminal.Abbreviate(fmt.Sprint(v))
	}
	slices.Sort(parts)
	return "{" + strings.Join(parts, " ") + "}"
}
