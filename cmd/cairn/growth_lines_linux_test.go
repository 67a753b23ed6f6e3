package main

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cairn/rpc"
)

// measuredLines has the arguments of commands and methods. All other commands run without any, and all other methods
// with those of their example, in which an id is that of an old block, and an address the miner's.
var measuredLines = []string{
	"send SHOP 3000", "send SHOP --all --dry-run", "bump WAITING", "cancel WAITING",
	"wallet balance", "wallet balance --all", "wallet create --no-passphrase --wallet new.json",
	"wallet restore --no-passphrase --mnemonic-file words --wallet restored.json",
	"wallet history", "wallet history --limit 1000", "wallet history --limit 0",
	"wallet history --payments", "wallet history --payments --limit 1000", "wallet history --payments --limit 0",
	"wait EARLY", "wait home 7", "wait MINER 7 --payments", "wait MINER 7", "wait MINER MOST", "watch EARLY --until 6",
	"tx EARLY", "tx REFUND", "tx WAITING", "explain EARLY", "explain SIDEBLOCK", "explain fork", "block OLDBLOCK",
	"proof EARLY", "proof EARLY --headers headers", "verify-proof PROOF", "mine generate 1", "mine reorg 6",

	"rpc getaddresshistory MINER", "rpc getaddresshistory MINER 9 null null false",
	"rpc getrawtransaction EARLY 1", `rpc gettxoutproof ["EARLY"]`, "rpc verifytxoutproof PROOF",
	"rpc decoderawtransaction RAWTX", "rpc sendrawtransaction RAWTX", `rpc testmempoolaccept ["RAWTX"]`,
	"rpc getmempoolentry WAITING", "rpc getmempoolancestors WAITING", "rpc getmempooldescendants WAITING",
	"rpc submitblock RAWBLOCK", "rpc submitheader RAWHEADER", "rpc invalidateblock TIP",
	"rpc waitfornewblock 1", "rpc waitforblock TIP", "rpc getaddednodeinfo", "rpc logging", "rpc revertstate STATE",
}

// refusedLines are measured too, and must end with these words.
var refusedLines = map[string]string{
	"node rm ben":    "add --yes",
	"node reset ben": "add --yes",
}

// unmeasured lists commands and methods. With a star, it includes all subcommands.
var unmeasured = byReason{
	"make their own chains, or use none": `course *, lab *, sim *, config *, network new, node logs, mine bench, man,
		finality key, finality network, finality verify`,
	"handle every block by their nature":        "db verify, db reindex, db export, db import",
	"reads as node rm":                          "network rm",
	"start a node, as revertstate does":         "node, node start, regtest",
	"list all blocks once, for a new neighbour": "node stop, node restart, rpc stop",
	"start a miner, which reads as generate":    "mine start, rpc setgenerate",
	"need validators, and read only votes":      "rpc getevidence, rpc resumevoting",
	"needs a node with wallets: see measureAll": "rpc getwalletbalances",
	"change only connections": `peers add, peers ban, peers drop, peers forget, peers unban,
		rpc addnode, rpc disconnectnode, rpc setban`,
}

// Lines whose result has an element for each reward or block, or depends on each.
const (
	listsRewards = `wallet history --limit 0, send SHOP --all --dry-run, rpc getaddresscoins MINER, rpc scantxoutset start ["addr(MINER)"]`
	needsHeaders = "proof EARLY --headers headers, verify-proof PROOF"
)

var growsInBytes = byReason{
	"list or spend every reward":             listsRewards,
	"write or check every header":            needsHeaders,
	"counts rewards, and needs most of them": "wait MINER MOST",
}

var growsInReads = byReason{
	"list or spend every reward":             listsRewards,
	"write or check every header":            needsHeaders,
	"counts rewards, and needs most of them": "wait MINER MOST",
	"search an index that has payments among the rewards": `wait home 7, wait MINER 7 --payments, wallet history --limit 1000,
		wallet history --payments --limit 1000, wallet history --payments --limit 0, rpc getaddresshistory MINER 9 null null false`,
	"add up coins without an earlier sum": `node rm ben, rpc getaddresssummary MINER, rpc gettxoutsetinfo,
		wallet balance without a cache, wallet restore --no-passphrase --mnemonic-file words --wallet restored.json`,
	"counts all transactions, once after each start":     "rpc getchaintxstats 10",
	"reads the blocks since an old one, up to its limit": "rpc getchangedaddresses OLDBLOCK",
	"search all heights for other branches":              "rpc invalidateblock TIP, rpc reconsiderblock OLDBLOCK",
}

// byReason maps reasons to lists that are separated by commas.
type byReason map[string]string

func (b byReason) set() map[string]bool {
	set := map[string]bool{}
	for _, list := range b {
		for item := range strings.SplitSeq(list, ",") {
			set[strings.TrimSpace(item)] = true
		}
	}
	return set
}

// lines returns at least one line for each command and method that is not in unmeasured.
func (w *oldWorld) lines() []string {
	lines := slices.Concat(measuredLines, slices.Sorted(maps.Keys(refusedLines)))
	skipped := unmeasured.set()
	root := rootCommand()
	for _, line := range lines {
		cmd, args, err := root.Find(strings.Fields(line))
		w.must(err)
		skipped[pathBelowRoot(cmd)] = true
		if cmd.Name() == "rpc" {
			skipped["rpc "+args[0]] = true
		}
	}
	for queue := slices.Clone(root.Commands()); len(queue) > 0; queue = queue[1:] {
		name := pathBelowRoot(queue[0])
		if skipped[name+" *"] {
			continue
		}
		queue = append(queue, queue[0].Commands()...)
		if !skipped[name] {
			lines = append(lines, name)
		}
	}
	for _, method := range rpc.Methods() {
		if !skipped["rpc "+method] {
			lines = append(lines, w.exampleLine(method))
		}
	}
	return lines
}

func pathBelowRoot(cmd *cobra.Command) string { return strings.TrimPrefix(cmd.CommandPath(), "cairn ") }

var (
	exampleCall = regexp.MustCompile(`> cairn (rpc .*)`)
	// exampleWords also removes the shell's quotes, and the spaces within JSON.
	exampleWords = strings.NewReplacer(strings.Repeat("0", 62)+"ff", "OLDBLOCK", "dcrn1...", "MINER", "'", "", ", ", ",", ": ", ":")
)

func (w *oldWorld) exampleLine(method string) string {
	return exampleWords.Replace(exampleCall.FindStringSubmatch(ask[string](w.world, "help", method))[1])
}
