// Package cairn_test holds the law of table: who may import whom, and what the pure packages must
// not do. floors_walk_test.go reads the tree against it, floors_bad_test.go shows that it bites.
package layers_test

import (
	"slices"
	"strings"
	"testing"
)

// A row is a package with its sub-folders, and what it may lean on.
//
// A row imports only rooms on table below, and its own sub-folders; a sub-folder never imports its
// parent or a sibling. Rooms on one floor never import each other. Tests may import what is below,
// and external tests (package x_test) upward as well. A folder named after its parent with "test"
// behind it (chain/chaintest) holds what tests share: it imports its parent, and only tests import it.
type row struct {
	dir      string
	layer    int
	pure     bool    // no goroutine, channel, lock, clock, chance, network, disk, log, float
	floats   string  // why a pure row may use floats all the same
	internal reasons // our own rooms
	external reasons // other people's modules, or folders of them, with all that lies below
}

// Reasons say, for everything that may be imported, why.
type reasons map[string]string

var table = []row{
	{
		dir: "cmd/cairn", layer: 6,
		internal: reasons{
			"atomicfile":    "exported chains, and the network of a data directory",
			"lab":           "cairn lab runs many real nodes",
			"lab/sim":       "cairn sim runs many imagined ones",
			"lab/sweep":     "cairn sim sweep varies them",
			"regtest":       "cairn regtest runs one for tests",
			"lab/scenario":  "checks, lists and explains scenario files",
			"lab/history":   "reads what nodes recorded",
			"lab/generals":  "agreement by messages, to compare proof of work with",
			"lab/terms":     "definitions of what a lab shows",
			"lab/exercise":  "marks what students hand in",
			"spelling":      "the term that a misspelt one may mean",
			"lab/byzantine": "the names of the traitors that lab and sim are asked for",
			"lab/judge":     "prints verdicts over histories",
			"lab/report":    "writes a run down as a page to take home",
			"daemon":        "cairn node is one daemon",
			"store":         "opens the disk for the daemon, and for cairn db",
			"p2p":           "opens the host for the daemon",
			"miner":         "cairn mine bench",
			"rpc":           "every command that asks a node",
			"node":          "names of verdicts and limits in flags",
			"converge":      "cairn risk, and the matrix of watch",
			"mempool":       "the limits of the pool in flags",
			"wallet":        "keys and payments stay on the person's side",
			"chain":         "amounts, addresses and networks as a person types them",
		},
		external: reasons{
			"github.com/spf13/cobra":               "commands and completion",
			"github.com/spf13/pflag":               "the flags that cobra hands out",
			"github.com/pelletier/go-toml/v2":      "the config file",
			"charm.land/bubbletea/v2":              "the live view",
			"charm.land/lipgloss/v2":               "its colours",
			"github.com/schollz/progressbar/v3":    "progress of long reads",
			"github.com/libp2p/go-libp2p/core":     "host and peer ids for the daemon",
			"github.com/mdp/qrterminal/v3":         "a payment request that a telephone can read off the screen",
			"github.com/multiformats/go-multiaddr": "--listen and --peer",
			"github.com/prometheus/client_golang":  "the registry that --metrics serves",
			"golang.org/x/sync":                    "waits for whatever was started",
			"golang.org/x/text/encoding/unicode":   "text files as Windows saves them",
			"golang.org/x/text/transform":          "the same, read bit by bit",
			"golang.org/x/term":                    "is this a terminal, and a passphrase without echo",
			"golang.org/x/sys/unix":                "no echo after Ctrl-Z either",
		},
	},
	{dir: "packaging"},
	{dir: "test", layer: 100},
	{
		dir: "cmd/cairntab", layer: 6,
		internal: reasons{
			"lab/exercise": "the exercises that the page offers",
			"lab/sim":      "the network that browsers simulate",
			"lab/scenario": "checks the text that is typed there",
			"chain":        "ids of blocks and payments",
		},
	},
	{
		dir: "lab/exercise", layer: 5, pure: true, floats: "compares attacks with their theory",
		internal: reasons{
			"lab/sim":      "repeats a student's run",
			"lab/judge":    "the verdict on it",
			"lab/scenario": "the network of an exercise, and what its roles may do",
			"converge":     "the theory beside a hundred attacks",
		},
	},
	{
		dir: "lab/sweep", layer: 5, pure: true, floats: "statistics, and the places of points in a figure",
		internal: reasons{
			"lab/sim":      "runs each scenario and experiment",
			"lab/scenario": "checks each combination of settings",
			"lab/judge":    "the numbers of a run",
			"converge":     "what the literature predicts",
			"chain":        "networks with their difficulty rules, and ids of blocks",
		},
	},
	{
		dir: "regtest", layer: 5,
		internal: reasons{
			"daemon": "the node",
			"store":  "its disk",
			"p2p":    "its key, and where peers connect",
			"rpc":    "answers calls, over every restart",
			"wallet": "the prefunded coins",
			"chain":  "the network regtest",
		},
	},
	{
		dir: "lab", layer: 5,
		internal: reasons{
			"atomicfile":    "its descriptions",
			"lab/sim":       "sweeps of imagined worlds",
			"lab/scenario":  "what happens to its nodes, and when",
			"lab/purse":     "the payments of a scenario",
			"lab/history":   "writes down what happened",
			"lab/byzantine": "tells real nodes how to misbehave",
			"lab/summary":   "says what they are doing",
			"lab/judge":     "judges what real nodes recorded",
			"lab/report":    "knows the report in a lab's folder from other files",
			"daemon":        "a node in this process, where a process each would be too many",
			"store":         "the disk of such a node",
			"p2p":           "the links that are cut and healed",
			"rpc":           "asks its nodes as anyone would",
			"miner":         "finds the nonce of a lab's own genesis",
			"wallet":        "the prefunded purses",
			"converge":      "who agrees, and how deep",
			"node":          "what the nodes say",
			"chain":         "a genesis of its own",
			"dirlock":       "one process at a time keeps a lab up",
		},
		external: reasons{
			"github.com/libp2p/go-libp2p/core":     "peer ids and keys of its nodes",
			"github.com/multiformats/go-multiaddr": "wires nodes to each other",
			"golang.org/x/sync":                    "waits for every process it started",
		},
	},
	{
		dir: "daemon", layer: 4,
		internal: reasons{
			"netsync":       "the protocol that it drives in real time",
			"store":         "what the node remembers",
			"p2p":           "what it hears and says",
			"miner":         "its work",
			"rpc":           "the seams it fills for outsiders",
			"lab/byzantine": "a traitor stands between machine and driver",
			"lab/history":   "records what the node does",
			"node":          "the machine it drives",
			"converge":      "depth on every peer",
			"mempool":       "what its pool says to outsiders",
			"chain":         "checks before it calls",
		},
		external: reasons{
			"github.com/libp2p/go-libp2p/core":     "the host is handed in",
			"github.com/multiformats/go-multiaddr": "addresses of peers",
			"github.com/prometheus/client_golang":  "what it counts",
			"github.com/prometheus/client_model":   "the names under which others count",
			"golang.org/x/sync":                    "waits for the goroutines it started",
		},
	},
	{
		dir: "lab/sim", layer: 4, pure: true,
		internal: reasons{
			"lab/ahead":     "the other cores",
			"netsync":       "the protocol that it drives in virtual time",
			"lab/byzantine": "traitors among imagined nodes",
			"lab/judge":     "the record of a history, and the verdict",
			"lab/scenario":  "what happens to its nodes, and when",
			"lab/purse":     "the payments of a scenario",
			"lab/history":   "writes down what happened",
			"node":          "the machine it drives",
			"converge":      "who agrees, and how deep",
			"mempool":       "what waits in imagined pools",
			"chain":         "checks before it calls, and Remembered for what it packed after a check",
		},
	},
	{
		dir: "lab/report", layer: 4,
		internal: reasons{
			"atomicfile":   "keeps an earlier report if the disk is full",
			"lab/judge":    "the verdict, and the run behind it",
			"lab/scenario": "the command that repeats it",
			"rpc":          "the page, and the answers that it draws",
			"chain":        "ids and addresses",
		},
	},
	{
		dir: "store", layer: 3,
		internal: reasons{
			"atomicfile": "the mark and the mempool",
			"node":       "implements node.Store",
			"chain":      "encodings, and Remembered for what it wrote after a check",
			"dirlock":    "one process at a time uses a data folder",
		},
		external: reasons{
			"github.com/dgraph-io/badger/v4": "the disk",
			"github.com/tidwall/btree":       "the store in memory",
			"golang.org/x/sys/unix":          "how much room the disk has",
			"golang.org/x/sys/windows":       "how much room the disk has",
		},
	},
	{
		dir: "p2p", layer: 3,
		internal: reasons{
			"atomicfile": "the host key, known peers and bans",
			"node":       "every message is a type of node",
			"mempool":    "how soon a payment is published again",
			"chain":      "or of chain",
		},
		external: reasons{
			"github.com/libp2p":                   "the network",
			"github.com/multiformats":             "its addresses and varints",
			"github.com/prometheus/client_golang": "libp2p counts into a registry",
			"golang.org/x/sync":                   "waits for the goroutines it started",
			"golang.org/x/time":                   "how much one peer may ask",
		},
	},
	{
		dir: "miner", layer: 3,
		internal: reasons{
			"connlimit": "how many of other people's miners may connect",
			"chain":     "headers, targets and coinbases",
		},
		external: reasons{
			"github.com/klauspost/cpuid/v2": "which hash kernel this processor runs",
			"golang.org/x/sync":             "waits for the searching cores",
			"golang.org/x/sys/cpu":          "which hash kernel this processor runs",
			"golang.org/x/sys/unix":         "how nice a searching thread is",
			"golang.org/x/time":             "the cap on the hash rate",
		},
	},
	{
		dir: "rpc", layer: 3,
		internal: reasons{
			"atomicfile": "the cookie",
			"node":       "what moved, and why a thing was refused",
			"converge":   "depth on every peer",
			"mempool":    "what waits",
			"chain":      "what is asked for and sent",
			"connlimit":  "how many callers may connect",
			"spelling":   "the method that a caller may mean",
		},
		external: reasons{
			"github.com/prometheus/client_golang": "/metrics",
			"golang.org/x/sync":                   "waits for the goroutines it started",
			"golang.org/x/time":                   "how much one caller may ask",
		},
	},
	{
		dir: "netsync", layer: 3, pure: true,
		internal: reasons{
			"node":  "the machine that decides and answers",
			"chain": "the messages, and their checks",
		},
	},
	{
		dir: "lab/byzantine", layer: 3, pure: true,
		internal: reasons{
			"lab/scenario": "the names of behaviours",
			"lab/history":  "writes down what it does",
			"node":         "bends what a Player says and hears",
			"chain":        "forges what it says",
		},
	},
	{
		dir: "lab/judge", layer: 3, pure: true,
		internal: reasons{
			"lab/scenario": "what was expected",
			"lab/history":  "what was recorded",
			"node":         "verdicts and moves in a history",
			"converge":     "agreement, said the same way as to people",
			"chain":        "ids and work in a history",
		},
	},
	{
		dir: "lab/summary", layer: 2, pure: true,
		internal: reasons{
			"lab/scenario": "what each behaviour does and needs",
			"lab/history":  "what the nodes recorded",
			"chain":        "which blocks a node withholds",
		},
	},
	{
		dir: "lab/scenario", layer: 1, pure: true,
		internal: reasons{
			"chain":    "amounts of payments",
			"spelling": "the word that a line may mean",
		},
	},
	{
		dir: "lab/purse", layer: 2, pure: true,
		internal: reasons{
			"lab/scenario": "whom to pay, and how much",
			"chain":        "builds and signs transactions",
		},
	},
	{
		dir: "lab/generals", layer: 1, pure: true,
		internal: reasons{
			"chain": "the signatures of orders",
		},
	},
	{
		dir: "lab/history", layer: 1, pure: true,
		internal: reasons{
			"chain": "ids of blocks and payments",
		},
	},
	{
		dir: "node", layer: 2, pure: true,
		internal: reasons{
			"mempool": "the pool is part of the player",
			"chain":   "the rules",
		},
	},
	{
		dir: "converge", layer: 2, pure: true, floats: "how safe a depth is, is a probability",
		internal: reasons{
			"chain": "ids, heights and work",
		},
	},
	{
		dir: "mempool", layer: 1, pure: true,
		internal: reasons{
			"chain": "Admit, and what a transaction spends",
		},
	},
	{
		dir: "wallet", layer: 1,
		internal: reasons{
			"atomicfile": "wallet files",
			"chain":      "builds and signs transactions",
		},
		external: reasons{
			"filippo.io/age":                              "the encrypted key file",
			"github.com/btcsuite/btcd/btcec/v2":           "BIP340 keys",
			"github.com/btcsuite/btcd/btcutil/hdkeychain": "BIP32 keys",
			"github.com/btcsuite/btcd/chaincfg":           "hdkeychain asks for a network",
			"github.com/gofrs/flock":                      "one program at a time uses a wallet file, on every system",
			"golang.org/x/text/unicode/norm":              "BIP39 normalises words and passphrase",
		},
	},
	{
		dir: "lab/terms", layer: 0, pure: true,
	},
	{
		dir: "atomicfile", layer: 0,
	},
	{
		dir: "connlimit", layer: 0,
	},
	{
		dir: "dirlock", layer: 0,
	},
	{
		dir: "lab/ahead", layer: 0,
	},
	{
		dir: "spelling", layer: 0, pure: true,
	},
	{
		dir: "internal/sheet", layer: 0, pure: true, floats: "numbers in cells",
		external: reasons{
			"golang.org/x/text/encoding/unicode": "files in UTF-16",
			"golang.org/x/text/transform":        "converts them to UTF-8",
		},
	},
	{
		dir: "chain", layer: 0, pure: true,
		external: reasons{
			"github.com/btcsuite/btcd/btcec/v2":         "the curve of BIP340",
			"github.com/btcsuite/btcd/btcutil/bech32":   "addresses (BIP350)",
			"github.com/decred/dcrd/dcrec/secp256k1/v4": "the field and scalars under btcec",
			"github.com/holiman/uint256":                "targets and work",
		},
	},
}

// Modules of their own: what they need never reaches the program.
var modules = reasons{
	"tools":             "what lints and measures the tree",
	"test/conformance":  "other people's clients, tried on our node",
	"miner/sha256d/gen": "writes the hash kernels in assembly",
}

// Any test may use these; nothing else may.
var testTools = reasons{
	"pgregory.net/rapid":                    "random cases that shrink",
	"go.uber.org/goleak":                    "no goroutine is left behind",
	"github.com/rogpeppe/go-internal":       "testscript: the program as people type it",
	"github.com/marcopolo/simnet":           "real hosts in virtual time",
	"github.com/libp2p/go-libp2p/x":         "the same",
	"github.com/btcsuite/btcd":              "an independent reading of Bitcoin's formats",
	"github.com/prometheus/client_golang":   "reads what was counted",
	"github.com/santhosh-tekuri/jsonschema": "holds a document against its published schema",
	"golang.org/x/sys/unix":                 "stops a process at the calls that a crash would tear",
}

// Nobody looks away: whatever the tree holds, it holds by the law.
func TestLayers(t *testing.T) {
	violations, files := walk(t, "../..")
	if files == 0 {
		t.Fatal("found no Go file to read")
	}
	for _, violation := range violations {
		t.Error(violation)
	}
}

// The law contradicts itself if it allows what its own table forbid.
func TestLayersTableIsSound(t *testing.T) {
	for i, r := range table {
		if slices.ContainsFunc(table[:i], func(other row) bool { return other.dir == r.dir }) {
			t.Errorf("%s has two rows", r.dir)
		}
		for path, why := range r.internal {
			below, known := rowOf(path)
			if !known || below.dir != path || below.layer >= r.layer {
				t.Errorf("%s (layer %d) is allowed %s, which is no row on a floor below", r.dir, r.layer, path)
			}
			if strings.TrimSpace(why) == "" {
				t.Errorf("%s is allowed %s without a reason", r.dir, path)
			}
		}
		for path, why := range r.external {
			if strings.TrimSpace(why) == "" {
				t.Errorf("%s is allowed %s without a reason", r.dir, path)
			}
		}
	}
}
