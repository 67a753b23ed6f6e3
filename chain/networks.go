package chain

import (
	"encoding/hex"
	"fmt"
	"strings"
)

// born is the timestamp of the built-in genesis blocks: 2026-11-23 00:00 UTC, in Unix seconds.
const born = 1795392000

// prefunded contains x-only public keys, without the taproot tweak. They are derived from the mnemonic "test test …
// junk" at m/86'/1'/0'/0/0 to m/86'/1'/0'/0/9. This mnemonic is widely used on local development chains. Because its
// private keys are public, only dev and regtest fund these addresses.
var prefunded = [...]string{
	"8c7fc6552af4384a13791e63bac79ff2bcfeedf143a88d6dc4b6080a8829cdc1",
	"94cea1919bdcdefc478f8533a7bf8954867dc227da79754642cb2e41f7e300d8",
	"67428cfe9f4cc0ee625ef2174f203b589500818913c3d6eec0562b49af02cf0d",
	"6f95ab9213ce26b72d4c864e1ae02e1b84af12f08837ab7be5478e370a5487ff",
	"f2401b5b34a3b6db294307287d0b763c2c0f1d62a212d3ad34e7b8e2f1a491e0",
	"32be8bfcc6dab796bf3f8ba8d60f8cd5e2658836663235e1deaefa247a3a8aba",
	"820d40edf14bacf17a9b2f2072bcbd6740abaf167168bd7ba87c099fe8e7402a",
	"c9d07d3c4085979cf2abd577fc1e556867311e0b9061902fefa6eeedee698747",
	"89c9e83f9b915fa9d4a45de38ff5439b090838c169a18c6d2a20b968971106e0",
	"9de0ebb6a42aff7ca02e91627a17697c917055a3ae71263f1b074a6785d5a6fd",
}

// Prefunded returns the addresses that receive 10,000 CRN each in the genesis blocks of dev and regtest.
func Prefunded() []Address {
	list := make([]Address, len(prefunded))
	for i, s := range prefunded {
		if n, err := hex.Decode(list[i][:], []byte(s)); err != nil || n != 32 {
			panic("invalid prefunded key")
		}
	}
	return list
}

// PrefundedOutputs returns one output of 10,000 CRN for each prefunded address.
func PrefundedOutputs() []Output {
	var outs []Output
	for _, a := range Prefunded() {
		outs = append(outs, Output{Value: 10_000 * CRN, To: a})
	}
	return outs
}

// Networks returns the names of the built-in networks.
func Networks() []string { return []string{"main", "test", "dev", "regtest"} }

// Network returns the parameters of the built-in network with the given name.
func Network(name string) (*Params, error) {
	switch name {
	case "main":
		return builtIn(mainRules())
	case "test":
		return builtIn(testRules())
	case "dev":
		return builtIn(devRules())
	case "regtest":
		return builtIn(regtestRules())
	}
	return nil, fmt.Errorf("no network is called %q: choose one of %s", name, strings.Join(Networks(), ", "))
}

// Main returns the parameters of the main network, whose coins are meant to last.
func Main() *Params { return must(builtIn(mainRules())) }

func mainRules() *Params {
	return &Params{
		Name: "main", Prefix: "crn",
		Spacing: 15, HalfLife: 1200, Easiest: 0x1e00ffff,
		Maturity: 100, MaxBlock: 1_000_000, Ahead: 12 * 15,
		Ports:   Ports{P2P: 9421, RPC: 9422, Stratum: 9423},
		Genesis: genesis(0x1e00ffff, 3467206, "Strangers agree by piling stones: the main cairn, 2026-11-23", nil),
	}
}

// Test returns the parameters of the test network, whose coins have no value. Its rules are those of the main
// network, except for a shorter coinbase maturity.
func Test() *Params { return must(builtIn(testRules())) }

func testRules() *Params {
	return &Params{
		Name: "test", Prefix: "tcrn",
		Spacing: 15, HalfLife: 1200, Easiest: 0x1e00ffff,
		Maturity: 10, MaxBlock: 1_000_000, Ahead: 12 * 15,
		Ports:   Ports{P2P: 19421, RPC: 19422, Stratum: 19423},
		Genesis: genesis(0x1e00ffff, 20996015, "Strangers agree by piling stones: the test cairn, 2026-11-23", nil),
	}
}

// Dev returns the parameters of the dev network. A single laptop can mine it: at the initial difficulty, a hash rate
// of 1 MH/s finds a block every two seconds.
func Dev() *Params { return must(builtIn(devRules())) }

func devRules() *Params {
	const bits, nonce = 0x1e07ffff, 780043
	return DevLike("dev", genesis(bits, nonce, "Strangers agree by piling stones: the dev cairn, 2026-11-23", PrefundedOutputs()))
}

// DevLike returns the parameters of the dev network with another name and genesis block. Pass them to NewParams,
// which checks them and computes the genesis id.
func DevLike(name string, genesis *Block) *Params {
	return &Params{
		Name: name, Prefix: "dcrn",
		Spacing: 2, HalfLife: 60, Easiest: 0x207fffff,
		Maturity: 3, MaxBlock: 250_000, Ahead: 12 * 2,
		Ports:   Ports{P2P: 29421, RPC: 29422, Stratum: 29423},
		Genesis: genesis,
	}
}

// Regtest returns the parameters of the regtest network, where blocks are mined on demand.
func Regtest() *Params { return must(builtIn(regtestRules())) }

func regtestRules() *Params {
	return &Params{
		Name: "regtest", Prefix: "rcrn", OnDemand: true,
		Easiest: 0x207fffff, Maturity: 1, MaxBlock: 1_000_000, Ahead: 7200,
		Ports:   Ports{P2P: 32421, RPC: 32422, Stratum: 32423}, // below 32768, where Linux's outgoing connections begin
		Genesis: genesis(0x207fffff, 2, "Strangers agree by piling stones: the regtest cairn", PrefundedOutputs()),
	}
}

func genesis(bits Bits, nonce uint32, memo string, outs []Output) *Block {
	g := NewGenesis(born, bits, memo, outs)
	g.Header.Nonce = nonce
	return g
}

// builtIn checks the parameters of a built-in network. They are valid unless this program's source was changed. Any
// change to a genesis block spoils its proof of work, so builtIn then searches for a nonce that works.
func builtIn(p *Params) (*Params, error) {
	checked, err := NewParams(p)
	if KindOf(err) != HighHash {
		return checked, err
	}
	h := p.Genesis.Header
	changed := fmt.Sprintf("the genesis block of %s has changed, and no longer meets its target", p.Name)
	if h.Bits.Work().Cmp(NewWork(maxGenesisWork)) > 0 {
		return nil, fmt.Errorf("%s; a new nonce would take about %v hashes: in chain/networks.go, choose easier bits than %v",
			changed, h.Bits.Work().Big(), h.Bits)
	}
	target, _ := h.Bits.Target()
	for h.Nonce = 0; !target.Met(h.ID()); { // the chance that none of the 2³² nonces works is below e⁻³²
		h.Nonce++
	}
	return nil, fmt.Errorf("%s: in chain/networks.go, replace the nonce %d with %d", changed, p.Genesis.Header.Nonce, h.Nonce)
}

// maxGenesisWork is the expected number of hashes up to which builtIn searches. One core needs less than a minute.
const maxGenesisWork = 1 << 27

func must(p *Params, err error) *Params {
	if err != nil {
		panic(err) // only in a changed program; commands call Network, which returns the error
	}
	return p
}
