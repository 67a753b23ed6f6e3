package layers_test

// A row describes a package with its subpackages, and lists what they may import.
//
// A package imports only packages of lower layers, and its own subpackages. A subpackage never imports its parent or
// a sibling. Tests may import any lower layer, and external tests (package x_test) higher ones too. A subpackage named
// after its parent plus "test", such as chain/chaintest, holds test helpers: it may import its parent, and only tests
// may import it.
type row struct {
	dir      string
	layer    int
	pure     bool    // no goroutines, channels, locks, clock, global randomness, network, disk, logs or floats
	floats   string  // why this pure package may use floats
	internal reasons // rows of this table
	external reasons // third-party packages, each with its subpackages
}

// reasons maps each permitted import to the reason for it.
type reasons map[string]string

var table = []row{
	{
		dir: "cmd/cairn", layer: 12,
		internal: reasons{
			"cmd/internal/cmdutil":   "flags, output and exit codes",
			"cmd/internal/labcmd":    "cairn lab and cairn sim",
			"cmd/internal/mmaphook":  "lets the store allocate disk blocks before Badger maps a file",
			"store":                  "the function that this hook calls",
			"cmd/internal/nodecmd":   "cairn node, regtest, mine and db",
			"cmd/internal/query":     "the commands that query a node",
			"cmd/internal/tui":       "cairn watch",
			"cmd/internal/walletcmd": "cairn wallet, send, bump and cancel",
			"rpc":                    "completes method names, ids and peers",
			"wallet":                 "completes addresses",
			"chain":                  "completes network names",
		},
		external: reasons{
			"github.com/spf13/cobra": "the command tree, completion and manual pages",
			"github.com/spf13/pflag": "cobra's flags",
		},
	},
	{
		dir: "cmd/internal/labcmd", layer: 11,
		internal: reasons{
			"cmd/internal/cmdutil":          "flags, output and exit codes",
			"cmd/internal/class/classpage":  "the page of cairn lab mark",
			"cmd/internal/labview":          "the state of a lab's nodes",
			"cmd/internal/class/marks":      "the list of cairn lab mark",
			"cmd/internal/nodecmd":          "a lab's nodes run cairn node",
			"cmd/internal/class/submission": "finds the links that cairn lab mark marks",
			"cmd/internal/query":            "waits for the demonstration payment",
			"cmd/internal/tui":              "the live screen of cairn lab up",
			"cmd/internal/walletcmd":        "the amount of cairn lab send",
			"atomicfile":                    "pages, reports and tables",
			"internal/filelock":             "one command at a time writes the table of a sweep",
			"internal/sheet":                "histories in UTF-16",
			"lab":                           "cairn lab runs real nodes",
			"lab/sim":                       "cairn sim runs simulated nodes",
			"lab/sweep":                     "sweeps and experiments",
			"lab/purse":                     "warns about payments that cannot be funded",
			"lab/scenario":                  "checks, lists and explains scenario files",
			"lab/history":                   "reads what nodes recorded",
			"lab/generals":                  "cairn lab generals",
			"lab/terms":                     "the definitions of cairn lab explain",
			"cmd/internal/class/lesson":     "the network on the first screen of the page",
			"lab/exercise":                  "marks students' solutions",
			"lab/byzantine":                 "turns a lab node Byzantine",
			"lab/judge":                     "verdicts on histories",
			"lab/report":                    "the report of a run",
			"spelling":                      "suggestions for misspelt terms",
			"daemon":                        "injects faults into a lab node",
			"node":                          "the behaviour of a lab node",
			"p2p":                           "the peers whose messages a lab node drops",
			"rpc":                           "queries a lab's nodes, and serves the page",
			"converge":                      "compares results with their theory",
			"chain":                         "ids and networks",
		},
		external: reasons{
			"github.com/spf13/cobra":            "commands",
			"github.com/schollz/progressbar/v3": "progress of simulations",
			"golang.org/x/sync":                 "concurrent runs",
		},
	},
	{
		dir: "cmd/internal/nodecmd", layer: 10,
		internal: reasons{
			"cmd/internal/cmdutil":   "flags, output and exit codes",
			"cmd/internal/query":     "the mining status",
			"cmd/internal/walletcmd": "the address for generated blocks",
			"atomicfile":             "exported chains",
			"lab":                    "the names of the files in a data directory",
			"regtest":                "cairn regtest",
			"daemon":                 "cairn node runs one daemon",
			"store":                  "the daemon's database, and cairn db",
			"p2p":                    "the daemon's network",
			"miner":                  "Stratum, and cairn mine bench",
			"rpc":                    "the RPC server, and the client of cairn mine",
			"node":                   "validates imported blocks",
			"wallet":                 "the address for block rewards",
			"chain":                  "networks and addresses",
			"finality":               "the quorum of a committee",
			"internal/validatorkey":  "a validator's key",
		},
		external: reasons{
			"github.com/spf13/cobra":            "commands",
			"github.com/schollz/progressbar/v3": "progress of a sync",
		},
	},
	{
		dir: "cmd/internal/walletcmd", layer: 9,
		internal: reasons{
			"cmd/internal/cmdutil":    "flags, output and exit codes",
			"cmd/internal/query":      "waits for payments, and describes their risk",
			"cmd/internal/walletview": "the wallet's coins and history",
			"internal/txstate":        "the states of payments",
			"wallet":                  "keys, coin selection and the journal",
			"rpc":                     "looks up coins, and submits payments",
			"converge":                "the depth of payments",
			"chain":                   "amounts, addresses and transactions",
		},
		external: reasons{
			"github.com/spf13/cobra":       "commands",
			"github.com/mdp/qrterminal/v3": "payment requests as QR codes",
		},
	},
	{
		dir: "cmd/internal/walletview", layer: 8,
		internal: reasons{
			"cmd/internal/cmdutil": "RPC calls and their errors",
			"rpc":                  "looks up coins and transactions",
			"wallet":               "addresses and the journal",
			"internal/txstate":     "the states of payments",
			"atomicfile":           "the cache",
			"chain":                "coins, addresses and transactions",
		},
	},
	{
		dir: "cmd/internal/tui", layer: 9,
		internal: reasons{
			"cmd/internal/cmdutil": "flags, output and exit codes",
			"cmd/internal/labview": "the state of a lab's nodes",
			"cmd/internal/query":   "depths and risks",
			"rpc":                  "polls a node",
			"converge":             "agreement on depths",
			"chain":                "ids and networks",
		},
		external: reasons{
			"github.com/spf13/cobra":  "commands",
			"charm.land/bubbletea/v2": "the event loop of the live screen",
			"charm.land/lipgloss/v2":  "its colours",
		},
	},
	{
		dir: "cmd/internal/query", layer: 8,
		internal: reasons{
			"internal/txstate":     "describes the state of a payment",
			"cmd/internal/cmdutil": "flags, output and exit codes",
			"rpc":                  "queries the node",
			"converge":             "agreement and risk",
			"chain":                "ids, headers and proofs",
			"finality":             "verifies evidence",
		},
		external: reasons{
			"github.com/spf13/cobra": "commands",
			"github.com/spf13/pflag": "a flag that takes a depth or the word final",
		},
	},
	{
		dir: "cmd/internal/labview", layer: 8,
		internal: reasons{
			"cmd/internal/cmdutil": "RPC calls, and the name of the cookie file",
			"lab":                  "the nodes and faults of a lab",
			"rpc":                  "polls the nodes",
			"chain":                "ids of blocks",
		},
	},
	{
		dir: "cmd/internal/mmaphook", layer: 6,
		external: reasons{
			"golang.org/x/sys/unix": "the function Mmap, which Badger calls",
		},
	},
	{dir: "cmd/internal/cmdtest", layer: 7},
	{
		dir: "cmd/internal/class/classpage", layer: 8,
		internal: reasons{
			"cmd/internal/class/marks":  "the marks that it draws",
			"cmd/internal/class/lesson": "the questions and choices of the bets",
			"lab/exercise":              "the outcomes of marking",
		},
	},
	{
		dir: "cmd/internal/class/marks", layer: 7,
		internal: reasons{
			"cmd/internal/class/lesson":     "repeats the runs of a lesson",
			"cmd/internal/class/handmine":   "repeats the search for a nonce",
			"cmd/internal/class/submission": "the solutions and errors that become rows",
			"lab/exercise":                  "grades each solution",
			"internal/sheet":                "lists that a spreadsheet program has saved",
		},
	},
	{
		dir: "cmd/internal/class/submission", layer: 6,
		internal: reasons{
			"lab/exercise":   "the solution in a link",
			"internal/sheet": "text in UTF-16, and line ends",
		},
		external: reasons{
			"golang.org/x/text/encoding/charmap": "text in Windows-1252, and old names in ZIP archives",
			"golang.org/x/text/encoding/unicode": "UTF-16 in binary files",
		},
	},
	{
		dir: "cmd/internal/cmdutil", layer: 6,
		internal: reasons{
			"internal/oserr": "why a port cannot be used",
			"internal/sheet": "decodes text files",
			"spelling":       "suggestions for mistyped flags and config keys",
			"atomicfile":     "records the network of a data directory",
			"lab":            "--node selects a node of a lab",
			"store":          "the error for a chain of another network",
			"rpc":            "the client",
			"chain":          "networks and ids",
		},
		external: reasons{
			"github.com/spf13/cobra":            "commands",
			"github.com/spf13/pflag":            "cobra's flags",
			"github.com/pelletier/go-toml/v2":   "the config file",
			"charm.land/lipgloss/v2":            "the width of text on a terminal",
			"github.com/schollz/progressbar/v3": "progress bars",
			"golang.org/x/sync":                 "follows the events of several nodes",
			"golang.org/x/term":                 "detects terminals, and reads passphrases without echo",
			"golang.org/x/sys/unix":             "turns echo off again after Ctrl-Z",
		},
	},
	{dir: "packaging"},
	{dir: "test", layer: 100},
	{
		dir: "cmd/cairnwasm", layer: 7,
		internal: reasons{
			"cmd/internal/class/handmine": "the chapters about mining",
			"lab/exercise":                "the exercises that the page offers",
			"cmd/internal/class/lesson":   "the chapters that the page offers",
			"lab/sim":                     "the network that browsers simulate",
			"lab/purse":                   "warns about payments that cannot be funded",
			"lab/scenario":                "validates scenarios typed into the page",
			"chain":                       "ids of blocks and payments",
		},
	},
	{
		dir: "cmd/internal/class/handmine", layer: 6, pure: true,
		internal: reasons{
			"cmd/internal/class/lesson": "the network of the lesson",
			"lab/sim":                   "the nodes that check the student's blocks",
			"lab/scenario":              "that network, and its payments",
			"chain":                     "headers, and the check of their proof of work",
		},
	},
	{
		dir: "cmd/internal/class/lesson", layer: 5, pure: true, floats: "compares attacks with their theory",
		internal: reasons{
			"lab/sim":      "runs the network of a chapter",
			"lab/scenario": "the network of a chapter",
			"converge":     "the predicted success rate of attacks",
			"chain":        "ids of blocks",
			"finality":     "what the nodes know about the votes",
		},
	},
	{
		dir: "lab/exercise", layer: 5, pure: true, floats: "compares attacks with their theory",
		internal: reasons{
			"lab/sim":      "replays a student's run",
			"lab/judge":    "the verdict on that run",
			"lab/scenario": "the network of an exercise, and what its roles may do",
			"converge":     "the predicted success rate of attacks",
		},
	},
	{
		dir: "lab/sweep", layer: 5, pure: true, floats: "statistics, and the coordinates of figures",
		internal: reasons{
			"internal/sheet": "tables that other programs have saved",
			"lab/sim":        "runs each scenario and experiment",
			"lab/scenario":   "checks each combination of settings",
			"lab/judge":      "the statistics of a run",
			"converge":       "theoretical predictions",
			"chain":          "networks with their difficulty rules, and ids of blocks",
		},
	},
	{
		dir: "regtest", layer: 5,
		internal: reasons{
			"daemon": "the node",
			"store":  "its database",
			"p2p":    "its host key and listen addresses",
			"rpc":    "an RPC server that outlives restarts of the node",
			"wallet": "the prefunded coins",
			"chain":  "the network regtest",
		},
	},
	{
		dir: "lab", layer: 5,
		internal: reasons{
			"internal/oserr":        "ports and files that are in use",
			"atomicfile":            "the files that describe a lab",
			"lab/scenario":          "the schedule of faults and payments",
			"lab/purse":             "the payments of a scenario",
			"lab/history":           "records events",
			"lab/byzantine":         "the faulty behaviours of real nodes",
			"lab/summary":           "describes those behaviours",
			"lab/judge":             "judges what real nodes recorded",
			"lab/report":            "recognises the report in a lab's folder",
			"store":                 "the disk of such a node",
			"p2p":                   "the links that are cut and healed",
			"rpc":                   "queries the nodes",
			"miner":                 "finds the nonce of a lab's own genesis",
			"wallet":                "the prefunded wallets",
			"chain":                 "the lab's own genesis block",
			"dirlock":               "one process at a time runs a lab",
			"internal/validatorkey": "creates the validators' keys",
		},
		external: reasons{
			"github.com/libp2p/go-libp2p/core": "peer ids and keys of its nodes",
		},
	},
	{
		dir: "daemon", layer: 4,
		internal: reasons{
			"netsync":          "the protocol that it drives in real time",
			"store":            "the node's database",
			"p2p":              "its network",
			"miner":            "its miner",
			"rpc":              "the interfaces that the RPC server calls",
			"lab/history":      "records what the node does",
			"node":             "the state machine that it drives",
			"converge":         "confirmation depth on every peer",
			"mempool":          "mempool entries for RPC clients",
			"internal/txstate": "the state of a payment",
			"chain":            "validates blocks and payments before the node sees them",
			"finality":         "the votes of validators",
			"atomicfile":       "writes votes to disk",
		},
		external: reasons{
			"github.com/libp2p/go-libp2p/core":    "the host, which the caller provides",
			"github.com/prometheus/client_golang": "its metrics",
			"github.com/prometheus/client_model":  "the names of other packages' metrics",
			"golang.org/x/sync":                   "waits for the goroutines it started",
		},
	},
	{
		dir: "lab/sim", layer: 4, pure: true,
		internal: reasons{
			"lab/ahead":     "precomputes on other cores",
			"netsync":       "the protocol that it drives in virtual time",
			"finality":      "the validators among its nodes",
			"lab/byzantine": "the faulty behaviours of simulated nodes",
			"lab/judge":     "the record of a history, and the verdict",
			"lab/scenario":  "the schedule of faults and payments",
			"lab/purse":     "the payments of a scenario",
			"lab/history":   "records events",
			"node":          "the state machine that it drives",
			"mempool":       "the mempools of simulated nodes",
			"chain":         "validation, and decoding of blocks that it has already validated",
		},
	},
	{
		dir: "lab/report", layer: 4,
		internal: reasons{
			"lab/history":  "the kinds of records about finality",
			"atomicfile":   "keeps an earlier report if the disk is full",
			"lab/judge":    "the verdict, and the run behind it",
			"lab/scenario": "the command that repeats it",
			"rpc":          "the page, and the RPC results that it shows",
			"chain":        "ids and addresses",
		},
	},
	{
		dir: "store", layer: 3,
		internal: reasons{
			"internal/oserr": "why a file cannot be opened",
			"atomicfile":     "the flush marker and the mempool file",
			"node":           "implements node.Store",
			"chain":          "encodings, and decoding of blocks that were validated before they were stored",
			"dirlock":        "one process at a time uses a data folder",
		},
		external: reasons{
			"github.com/dgraph-io/badger/v4": "the database",
			"github.com/tidwall/btree":       "the store in memory",
			"golang.org/x/sys/unix":          "free disk space",
			"golang.org/x/sys/windows":       "free disk space",
		},
	},
	{
		dir: "p2p", layer: 3,
		internal: reasons{
			"internal/oserr": "why a connection failed or ended",
			"atomicfile":     "the host key, known peers and bans",
			"node":           "message types",
			"mempool":        "how soon a payment is published again",
			"chain":          "blocks, headers and payments in messages",
		},
		external: reasons{
			"github.com/libp2p":                   "the network",
			"github.com/multiformats":             "its addresses and varints",
			"github.com/prometheus/client_golang": "the registry of libp2p's metrics",
			"golang.org/x/sync":                   "waits for the goroutines it started",
			"golang.org/x/time":                   "rate limits per peer",
		},
	},
	{
		dir: "miner", layer: 3,
		internal: reasons{
			"connlimit": "limits Stratum connections",
			"chain":     "headers, targets and coinbases",
		},
		external: reasons{
			"github.com/klauspost/cpuid/v2": "which hash kernel this processor runs",
			"golang.org/x/sys/cpu":          "which hash kernel this processor runs",
			"golang.org/x/sys/unix":         "the priority of mining threads",
			"golang.org/x/time":             "the cap on the hash rate",
		},
	},
	{
		dir: "rpc", layer: 3,
		internal: reasons{
			"internal/txstate": "the states of a payment",
			"atomicfile":       "the cookie",
			"node":             "changes of the tip, and reasons for rejection",
			"converge":         "confirmation depth on every peer",
			"mempool":          "unconfirmed payments",
			"chain":            "blocks, payments and addresses",
			"connlimit":        "limits client connections",
			"spelling":         "suggests a method for a misspelt one",
			"finality":         "the state of the votes, and evidence",
		},
		external: reasons{
			"github.com/prometheus/client_golang": "/metrics",
		},
	},
	{
		dir: "netsync", layer: 3, pure: true,
		internal: reasons{
			"node":     "the state machine that handles messages",
			"finality": "the votes that it exchanges",
			"chain":    "the messages, and their checks",
		},
	},
	{
		dir: "lab/byzantine", layer: 3, pure: true,
		internal: reasons{
			"lab/scenario": "the names of behaviours",
			"lab/history":  "records its actions",
			"finality":     "signs conflicting votes",
			"node":         "alters the messages that a node sends and receives",
			"chain":        "forges blocks and payments",
		},
	},
	{
		dir: "lab/judge", layer: 3, pure: true,
		internal: reasons{
			"lab/scenario": "the expectations",
			"lab/history":  "the recorded events",
			"converge":     "the definition of agreement",
			"chain":        "ids and work in a history",
		},
	},
	{
		dir: "lab/summary", layer: 2, pure: true,
		internal: reasons{
			"lab/scenario": "the behaviours and their settings",
			"lab/history":  "the recorded events",
			"chain":        "which blocks a node withholds",
		},
	},
	{
		dir: "lab/scenario", layer: 1, pure: true,
		internal: reasons{
			"chain":    "amounts of payments",
			"spelling": "suggests a keyword for a misspelt one",
		},
	},
	{
		dir: "lab/purse", layer: 2, pure: true,
		internal: reasons{
			"lab/scenario": "recipients and amounts",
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
			"mempool": "every node has a mempool",
			"chain":   "the consensus rules",
		},
	},
	{
		dir: "internal/validatorkey", layer: 2,
		internal: reasons{
			"atomicfile": "never overwrites a key",
			"chain":      "private keys",
		},
	},
	{
		dir: "converge", layer: 2, pure: true, floats: "the risk at a depth is a probability",
		internal: reasons{
			"chain": "ids, heights and work",
		},
	},
	{
		dir: "internal/txstate", layer: 1, pure: true,
		internal: reasons{"chain": "the transactions whose state it derives"},
	},
	{
		dir: "finality", layer: 1, pure: true,
		internal: reasons{
			"chain": "ids of blocks, encodings and signatures",
		},
	},
	{
		dir: "mempool", layer: 1, pure: true,
		internal: reasons{
			"chain": "Admit, and what a transaction spends",
		},
	},
	{
		dir: "wallet", layer: 2,
		internal: reasons{
			"internal/filelock": "one program at a time uses a wallet file",
			"atomicfile":        "wallet files",
			"chain":             "builds and signs transactions",
		},
		external: reasons{
			"filippo.io/age":                                 "the encrypted key file",
			"github.com/btcsuite/btcd/btcec/v2":              "BIP340 keys",
			"github.com/btcsuite/btcd/btcutil/v2/hdkeychain": "BIP32 keys",
			"github.com/btcsuite/btcd/chaincfg/v2":           "hdkeychain requires network parameters",
			"golang.org/x/text/unicode/norm":                 "BIP39 normalises words and passphrase",
		},
	},
	{
		dir: "lab/terms", layer: 0, pure: true,
	},
	{
		dir: "atomicfile", layer: 1,
		internal: reasons{
			"internal/oserr": "waits for the readers of a file on Windows",
		},
	},
	{
		dir: "internal/oserr", layer: 0,
	},
	{
		dir: "connlimit", layer: 0,
	},
	{
		dir: "dirlock", layer: 1,
		internal: reasons{
			"internal/oserr":    "recognises a full disk",
			"internal/filelock": "locks a file in the directory",
		},
	},
	{
		dir: "internal/filelock", layer: 0,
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
			"github.com/btcsuite/btcd/btcec/v2":          "the curve of BIP340",
			"github.com/btcsuite/btcd/address/v2/bech32": "addresses (BIP350)",
			"github.com/holiman/uint256":                 "targets and work",
		},
	},
}

// modules lists the nested modules, whose dependencies never reach the program.
var modules = reasons{
	"tools":             "linters and other development tools",
	"test/conformance":  "third-party RPC clients",
	"miner/sha256d/gen": "generates the hash kernels in assembly",
}

// testTools lists the third-party packages that only tests may import.
var testTools = reasons{
	"github.com/spf13/cobra":                "cmdtest builds and runs command trees",
	"pgregory.net/rapid":                    "property-based tests",
	"golang.org/x/exp/apidiff":              "compares the exported API with the last release",
	"go.uber.org/goleak":                    "detects leaked goroutines",
	"github.com/rogpeppe/go-internal":       "testscript, for tests of commands",
	"github.com/anishathalye/porcupine":     "checks that final payments are linearizable",
	"github.com/marcopolo/simnet":           "real hosts in virtual time",
	"github.com/libp2p/go-libp2p/x":         "libp2p hosts on simnet",
	"github.com/btcsuite/btcd":              "an independent implementation of Bitcoin's formats",
	"github.com/prometheus/client_golang":   "reads metrics",
	"github.com/santhosh-tekuri/jsonschema": "validates the OpenRPC document",
	"golang.org/x/sys/windows":              "the names of error codes",
	"golang.org/x/sys/unix":                 "traces system calls in crash tests",
}
