//go:build unix

package compat_test

import (
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"strings"

	"cairn/chain"
)

// A setup is a way to run the node of a test suite.
type setup struct {
	first       []string // lines that precede the first start
	start, stop string   // stop is "" if the chain would be lost
	isTestNode  bool     // whether it has savestate and setmocktime
}

// A suite draws what the author of a test suite does with one node. It knows which names it has assigned, but nothing
// about the node's answers, so many of its commands fail.
type suite struct {
	*rand.Rand
	setup
	lines []string
	names map[string]int // how many names of each kind have been assigned
	clock int            // the latest offset of the node's clock, in seconds

	// A wallet chooses between equal rewards by their random ids. So either the rewards go to a stranger, or the script
	// spends fewer coins than the wallet begins with.
	givesRewardsAway bool
}

const (
	suiteLength    = 45
	prefundedCoins = 10
)

// stranger is an address outside the wallet. Its key is the generator of secp256k1.
var stranger = chain.Regtest().FormatAddress(chain.Address(
	must(hex.DecodeString("79be667ef9dcbbac55a06295ce870b07029bfcdb2dce28d959f2815b16f81798")),
))

// drawSuite returns the lines of a seed, for one of the setups.
func drawSuite(seed uint64, setups []setup) []string {
	s := &suite{Rand: rand.New(rand.NewPCG(seed, 0)), names: map[string]int{}}
	s.setup = setups[s.IntN(len(setups))]
	switch s.IntN(3) {
	case 0:
		s.start += fmt.Sprint(" --automine ", 1+s.IntN(6))
	case 1:
		s.givesRewardsAway = true
	}
	s.lines = append(s.lines, s.first...)
	s.add(s.start)
	s.request()
	s.generate()
	s.pay()
	actions := []func(){
		s.pay, s.pay, s.pay, s.replace, s.replace, s.request, s.generate, s.generate, s.reorganise, s.reorganise, s.invalidate, s.reconsider,
		s.save, s.revert, s.setClock, s.query, s.query, s.query, s.query, s.askForDeposits, s.askForDeposits, s.restart, s.err,
		s.askForOwnAddress,
	}
	for len(s.lines) < suiteLength {
		actions[s.IntN(len(actions))]()
	}
	s.add("wallet balance", "wallet history --limit 0")
	return s.lines
}

func (s *suite) add(lines ...string) { s.lines = append(s.lines, lines...) }

func (s *suite) oneOf(texts ...string) string { return texts[s.IntN(len(texts))] }

// assign adds a line that gives a new name, such as tx3, to a part of a command's result.
func (s *suite) assign(kind, path, command string) {
	s.names[kind]++
	s.add(fmt.Sprintf("%s%d=%s %s", kind, s.names[kind], path, command))
}

// recent returns one of the last three names of a kind. Before the first, it is a name without a value.
func (s *suite) recent(kind string) string {
	return fmt.Sprintf("$%s%d", kind, max(s.names[kind]-s.IntN(3), 1))
}

func (s *suite) request() {
	s.assign("address", ".address", s.oneOf("wallet address --new", "wallet request 2.5 --label shop"))
}

// askForOwnAddress names an address that also gets rewards. It takes the node's, because releases differ in
// the wallet's.
func (s *suite) askForOwnAddress() {
	s.add("wallet address")
	s.assign("address", ".pay", "rpc getmininginfo")
}

// pay uses another amount each time, so that no two coins are equal.
func (s *suite) pay() {
	s.names["send"]++
	whole := 1 + s.IntN(9)
	switch {
	case s.givesRewardsAway && s.IntN(3) == 0:
		whole *= 7000 // takes several coins, or the change of a waiting payment
	case !s.givesRewardsAway && s.names["send"] >= prefundedCoins:
		return
	}
	to := s.oneOf(s.recent("address"), s.recent("address"), stranger)
	flags := s.oneOf("", "", " --memo order", " --fee-rate 3000")
	s.assign("tx", ".txid", fmt.Sprintf("send %s %d.%03d --yes%s", to, whole, s.names["send"], flags))
}

func (s *suite) replace() {
	s.assign("tx", ".txid", fmt.Sprintf("%s %s --yes%s", s.oneOf("bump", "cancel"), s.recent("tx"), s.oneOf("", " --fee-rate 20000")))
}

func (s *suite) payee() string {
	if s.givesRewardsAway {
		return " --to " + stranger
	}
	return ""
}

func (s *suite) generate() {
	count := s.oneOf("1", "1", "2", "3", "7")
	if s.IntN(4) == 0 {
		s.assign("block", ".[0]", fmt.Sprintf("rpc generatetoaddress %s %s", count, stranger))
		return
	}
	s.assign("block", ".blocks[0]", "mine generate "+count+s.payee())
}

func (s *suite) reorganise() {
	flags := s.oneOf("", " --drop "+s.recent("tx"), " --double-spend "+s.recent("tx"))
	s.assign("block", ".blocks[0]", "mine reorg "+s.oneOf("1", "2", "3", "7")+flags+s.payee())
}

func (s *suite) invalidate() {
	if s.IntN(2) == 0 {
		s.assign("block", ".", "rpc getbestblockhash")
	}
	s.assign("invalid", ".hash", "rpc getblockheader "+s.recent("block"))
	s.add(fmt.Sprint("rpc invalidateblock $invalid", s.names["invalid"]))
}

func (s *suite) reconsider() {
	if s.names["invalid"] > 0 {
		s.add("rpc reconsiderblock "+s.recent("invalid"), "rpc getchaintips")
	}
}

func (s *suite) save() {
	if s.isTestNode {
		s.assign("state", ".", "rpc savestate")
	}
}

func (s *suite) revert() {
	if s.names["state"] > 0 {
		s.add("rpc revertstate " + s.recent("state"))
	}
}

// setClock moves the clock in steps of 47 minutes, so that no rule about whole hours depends on the script's speed.
func (s *suite) setClock() {
	if !s.isTestNode {
		return
	}
	step := 47 * 60 * []int{1, 1, 2, 40}[s.IntN(4)]
	if s.IntN(2) == 0 {
		step = -step
	}
	s.clock += step
	s.add(fmt.Sprint("clock ", s.clock))
}

func (s *suite) query() {
	tx, block, address := s.recent("tx"), s.recent("block"), s.recent("address")
	s.add(s.oneOf(
		"wallet balance", "wallet balance", "wallet history", "wallet history --limit 0", "wallet history --payments", "status", "mempool",
		"tips", "tx "+tx, "tx "+tx, "explain "+tx, "block "+block, "mine status",
		"rpc getblockchaininfo", "rpc getreorgs", "rpc gettxoutsetinfo", "rpc getheldtransactions", "rpc getrawtransaction "+tx+" 1",
		"rpc getconvergence "+tx, "rpc getblockstats "+block, "rpc getaddresscoins "+address, "rpc getaddresshistory "+address,
		"rpc getaddresssummary "+address,
	))
}

func (s *suite) askForDeposits() {
	addresses := fmt.Sprintf(`["%s","%s"]`, s.recent("address"), stranger)
	s.assign("cursor", ".cursor", fmt.Sprintf("rpc getdeposits %s %s %s", addresses, s.recent("cursor"), s.oneOf("1", "1", "3", "6")))
}

func (s *suite) restart() {
	if s.stop == "" {
		return
	}
	s.add(s.stop)
	switch file := fmt.Sprint("chain", len(s.lines)); s.IntN(4) {
	case 0:
		s.add("db verify")
	case 1:
		s.add("db reindex")
	case 2:
		s.add("db export "+file+s.oneOf("", " --side-branches"), "db import "+file+s.oneOf("", " --data-dir copy-of-"+file))
	}
	s.add(s.start)
}

// err adds an earlier command again, with one wrong argument.
func (s *suite) err() {
	words := strings.Fields(s.lines[len(s.lines)-1-s.IntN(3)])
	if strings.Contains(words[0], "=") {
		words = words[1:]
	}
	if len(words) < 2 || strings.Contains("test-node clock node db", words[0]) {
		return
	}
	wrong := s.oneOf("0", "-1", "x", "1.5", "1e30", "$nothing", "--frob", strings.Repeat("f", 64), "$block1", "$tx1", "$address1")
	words[len(words)-1] = wrong
	if words[0] == "send" { // it might succeed, and pay an amount twice
		words[2] = s.oneOf("0", "-1", "x", "1e30", "0.000000001", "200000")
	}
	s.add(strings.Join(words, " "))
}
