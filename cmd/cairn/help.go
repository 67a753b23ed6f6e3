package main

import (
	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/confirmation"
)

// guide contains the long description and the examples in the help of a command.
type guide struct{ long, example string }

// guides contains the long description and the examples of each command that does not set them itself. The key is the
// full name of the command, such as "cairn db".
var guides = map[string]guide{
	"cairn block": {
		"Lists the ten newest blocks of the best chain, and their miners. Given an id or a height,\n" +
			"it shows that block: its header, its confirmations, the risk that it is undone, and who\n" +
			"paid whom. --bytes shows what is inside that block, or the newest one, and its hash\n" +
			"beside the target.\n\n" +
			"A number of fewer than eight digits is a height. For the end of an id, write …1844.\n\n" +
			confirmation.PayAgainHelp,
		"  cairn block\n  cairn block 1 --bytes\n  cairn block 120 --json",
	},
	"cairn config":      {example: "  cairn config init"},
	"cairn config init": {example: "  cairn config init\n  cairn config init --config mine.toml"},
	"cairn finality":    {example: "  cairn finality key --data-dir ann\n  cairn finality verify evidence.json"},
	"cairn lab":         {example: "  cairn lab up\n  cairn lab status\n  cairn lab send 2.5 --from node1 --to node3"},
	"cairn lab down":    {example: "  cairn lab down"},
	"cairn lab list":    {example: "  cairn lab list"},
	"cairn lab status":  {example: "  cairn lab status\n  cairn lab status --json"},
	"cairn mempool": {
		"Lists the waiting transactions by fee rate, highest first, with the fee, the fee rate\n" +
			"in grains per 1000 bytes, and the time in the pool. It shows who pays whom in the first\n" +
			"50. LOCAL marks those that were submitted to this node.",
		"  cairn mempool\n  cairn mempool --json",
	},
	"cairn mine":          {example: "  cairn mine start --threads 2\n  cairn mine status\n  cairn mine bench"},
	"cairn mine generate": {example: "  cairn mine generate 5\n  cairn mine generate 1 --to dcrn1…"},
	"cairn mine start":    {example: "  cairn mine start\n  cairn mine start --threads 2"},
	"cairn mine status":   {example: "  cairn mine status"},
	"cairn mine stop":     {example: "  cairn mine stop"},
	"cairn peers": {
		"Lists the peers that the node is connected to, the tip that each one reported, and the\n" +
			"time since then. Its subcommands add and drop peers, and disconnect the node.",
		"  cairn peers\n  cairn peers add 192.0.2.1:29421\n  cairn peers off",
	},
	"cairn peers add": {
		"Connects to a peer, and reconnects whenever the connection is lost, until the node stops.\n" +
			"To connect at every start, run `cairn node restart --peer all --peer ADDRESS`.",
		"  cairn peers add 192.0.2.1:29421\n  cairn peers add /ip4/192.0.2.1/udp/29421/quic-v1/p2p/12D3KooW…",
	},
	"cairn peers banned": {example: "  cairn peers banned"},
	"cairn peers drop":   {example: "  cairn peers drop 12D3KooW…"},
	"cairn peers forget": {example: "  cairn peers forget 192.0.2.1:29421"},
	"cairn peers off": {
		"Closes all connections and opens no new ones until `cairn peers on` or a restart. The\n" +
			"node continues to mine and to accept payments, like one that a network partition has\n" +
			"isolated. A class's node that mines meanwhile may stay off after a restart.",
		"  cairn peers off && sleep 60 && cairn peers on\n\n" +
			"  Ben spends his only coin on both sides of a fork:\n" +
			"    cairn peers off --node ben\n    cairn send cat 4 --wallet ~/.cairn/nodes/ben/wallet.json\n" +
			"    cairn send home 4 --node ben\n    cairn peers on --node ben",
	},
	"cairn peers on": {
		"Ends `cairn peers off`. If a node that has joined a class has mined meanwhile, the command\n" +
			"first compares its chain with the inviter's, and asks if the class could lose blocks.\n" +
			"Until then, such a node may also start with its network off, and says so.",
		"  cairn peers on",
	},
	"cairn peers unban": {example: "  cairn peers unban 192.0.2.0/24"},
	"cairn status": {
		"Shows the node's best chain, peers, transaction pool, mining and warnings.",
		"  cairn status\n  cairn status --node ben\n  cairn status --rpc 127.0.0.1:29422 --json",
	},
	"cairn sim": {example: "  cairn sim run partition"},
	"cairn tips": {
		"Lists the tip of every branch: the best chain (active), other valid branches (valid-fork,\n" +
			"valid-headers), branches without block bodies (headers-only), and branches that break a\n" +
			"rule (invalid). BRANCH is the number of blocks that are not on the best chain.",
		"  cairn tips",
	},
	"cairn tx": {
		"Shows a transaction and its confirmations on each known node, computed from the tips that\n" +
			"the nodes report: ? is unknown, 0 is in no block, and -1 means that a conflicting\n" +
			"transaction is in a block there. RISK is the probability that an attacker ever undoes the\n" +
			"transaction, if he starts when it is made; `cairn risk` covers every attack. It is unknown\n" +
			"unless all these nodes have recently had the transaction in a block, and final once the\n" +
			"network's validators have voted for that block.\n\n" +
			confirmation.PayAgainHelp,
		"  cairn tx TXID\n  cairn tx TXID --bytes\n  cairn tx TXID --json",
	},
	"cairn version": {example: "  cairn version --json\n  cairn version --licences"},
	"cairn wallet": {
		"Each data directory has its own wallet, which gets the rewards of the node there. Only\n" +
			"balance and history need a running node. For a second node's wallet, add --node NAME.",
		"  cairn wallet create\n  cairn wallet balance\n  cairn wallet address --node ben\n  cairn wallet request 12.5 --label Rosa",
	},
	"cairn wallet address": {example: "  cairn wallet address\n  cairn wallet address --new"},
	"cairn wallet balance": {
		"Asks a node for the coins of every address of the wallet. Spendable coins are in blocks.\n" +
			"Immature coins were mined, and can be spent after some more blocks. Waiting coins are not\n" +
			"in a block yet; `cairn send` spends those that are your own change if the spendable ones\n" +
			"do not suffice.",
		"  cairn wallet balance\n  cairn wallet balance --wallet savings.json --json",
	},
	"cairn wallet create": {
		example: "  cairn wallet create\n  cairn wallet create --no-passphrase --wallet savings.json\n" +
			"  cairn wallet create --network regtest --wallet play.json --no-passphrase",
	},
	"cairn wallet history": {example: "  cairn wallet history\n  cairn wallet history --limit 0 --json"},
	"cairn wallet list":    {example: "  cairn wallet list"},
}

// addGuides sets the long description and the examples of each command in guides.
func addGuides(root *cobra.Command) {
	cmdutil.EachCommand(root, func(cmd *cobra.Command) {
		g := guides[cmd.CommandPath()]
		if cmd.Long == "" {
			cmd.Long = g.long
		}
		if cmd.Example == "" {
			cmd.Example = g.example
		}
	})
}
