package main

import (
	"cmp"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
)

const bytesFields = "\nWith --bytes: `id`, a block's `target`, and `fields`, each with `hex` and `meaning`."

// jsonFields describes the output of --json, by the full name of the command.
var jsonFields = map[string]string{
	"cairn block": "the fields of `getblock`, `risk` and `verdict`; without an argument, a list\n" +
		"of results of `getblock`." + bytesFields + verdictFields +
		"\nThe verdict is only the block's: other blocks may contain the payments of a `dead` one.",
	"cairn course mark": "a list with the results of the programs just marked, before they are merged.",
	"cairn explain":     "the fields of `getstory`.",
	"cairn lab mark":    "a list with the results of the files just marked, before they are merged.",
	"cairn lab status": "`page` and `dir` of the lab; active `faults`; `told`, a list of sentences\n" +
		"about what Byzantine nodes are doing; and `nodes`, each with `name`, `height`, `tip`,\n" +
		"`peers`, `mempool`, `hashrate`, `reorgs`, `rpc`, `data_dir`, `wallet`, `address`, `page`,\n" +
		"and `away` if it is cut off.",
	"cairn mempool":      "the fields of `getmempoolinfo`, and `transactions`.",
	"cairn mine reorg":   "the fields of `generatereorg`.",
	"cairn mine status":  "the fields of `getmininginfo`.",
	"cairn network list": "a list of networks, as in `cairn network show`.",
	"cairn network new":  "the network, as in `cairn network show`.",
	"cairn network rm":   "`name`, and `nodes`, as in `cairn node rm`.",
	"cairn network show": "`name`, `genesis`, `prefix`, `spacing` (seconds), `difficulty` (hashes), `block_size`,\n" +
		"`subsidy`, `halving`, `maturity`, `premine`, `supply`, `port`, `nodes`; `file` if it is\n" +
		"named; `validators` and `quorum` if it has some. `dust_from` is the first block whose\n" +
		"subsidy is not worth the usual fee, `rewards_end` the first without one, and `next_subsidy`\n" +
		"that of the block after `height`, which your nodes have reached.",
	"cairn node list": "a list with `name`, `network`, `state`, `height` (null unless it runs), `peers`,\n" +
		"`mining`, `data_dir`, `wallet`, `flags`; `pid`, `version`, `rpc` and `page` if it runs;\n" +
		"`computer` if it may be running on another one.",
	"cairn node logs":  "one object for each `line`.",
	"cairn node reset": "the nodes, as in `cairn node list`.",
	"cairn node start": "the node, as in `cairn node list`; `started` unless it was running; the flags\n" +
		"`added` and `removed`; `warnings`; `tried`, each with `peer`, `connected` and `reason`;\n" +
		"`new` at its first start; the `ignored` flags, and the `restart` command that applies them.",
	"cairn node restart": "the fields of `cairn node start`.",
	"cairn node rm": "a list with `name`, `data_dir`, `wallet`, its `balance` (null if unknown), the files\n" +
		"that were `kept`, the flags that other nodes have `forgotten`, and `warnings`.",
	"cairn node stop": "the nodes, as in `cairn node list`.",
	"cairn peers":     "the fields of `getpeerinfo`.",
	"cairn risk": "`rows`, each with `probability` (the plain attack), `nakamoto`, `in_advance`\n" +
		"and `bound`; `wait`, each with `depth`, `safe_depth` and `depth_against_false_times`.",
	"cairn send": "`txid`, `to`, `name`, `amount`, `fee`, `change`, `fee_rate` (grains per 1000 bytes),\n" +
		"`size`, `network`; `hex` with `--sign-only`; the `label` and `message` of a payment\n" +
		"request. If `--all` made several payments, `payments` lists the `txid` or `hex` of each,\n" +
		"and the amounts are totals. `immature`, `unconfirmed` and `still_mining` say what `--all`\n" +
		"leaves behind. For several payees, `payees` lists the `to`, `name` and `amount` of each,\n" +
		"and `amount` is their total.",
	"cairn status": "the fields of `getstatus`.",
	"cairn tips":   "the fields of `getchaintips`.",
	"cairn tx": "`depth`, `risk`, `verdict`, and `tx`, the result of `getrawtransaction`;\n" +
		"`stall` if something holds it up." + bytesFields + verdictFields,
	"cairn wait": "`result`, `agreed`, `have` and `need` (numbers of nodes), `depth` on the\n" +
		"queried node, `depths` on all nodes, `risk`, `verdict`; `trouble` if its last query\n" +
		"failed; `stall` if something holds it up; `txid`, unless a shortened id matches none.\n" +
		"For an address or `name`, these describe `txid`,\n" +
		"the payment that completes the `amount`; `payments` lists those up to it, with their `total`." + verdictFields,
	"cairn wallet address": "`address`.",
	"cairn wallet balance": "`confirmed`, `dust`, `immature`, `unconfirmed`, `total`, `coins`, `height`;\n" +
		"`syncing` and `incomplete` if coins may be missing. With --all, each row also has its node's\n" +
		"`name` and `data_dir`; `read_on` if another node has looked up its coins; and `unknown`, the\n" +
		"reason, if its amounts are null.",
	"cairn wallet history": "a list with `txid`, `kind` (`mined`, `received`, `sent`, or `moved` between\n" +
		"your own addresses), `fate` (`confirmed`, `waiting`, or why it was undone),\n" +
		"`confirmations`, `received`, `spent`, `fee`, `height`, `blockhash`, `time`, `to`, `memo`,\n" +
		"and `by`, the payment that replaced it. Each reward has its own entry. If the list is cut\n" +
		"short, its last entry has `omitted`: `rewards` if no payment is missing, otherwise\n" +
		"`payments`; and `omitted_open`, the number of those that may still enter a block.",
	"cairn wallet request": "`address`, `uri` and `amount`.",
	"cairn watch":          "each payment in `txs` has its `transfer` and its `verdict`." + verdictFields,
}

const verdictFields = "\nA `verdict` has `outcome`, `risk`, `doubt`, `note`, and `dead` if it is ruled out beyond\n" +
	"doubt. `risk` is that of the plain attack, or null if `doubt` says why it is unknown."

// addJSONFields appends the entries of jsonFields to the descriptions of their commands.
func addJSONFields(root *cobra.Command) {
	cmdutil.EachCommand(root, func(cmd *cobra.Command) {
		if fields, ok := jsonFields[cmd.CommandPath()]; ok {
			cmd.Long = cmp.Or(cmd.Long, cmd.Short+".") + "\n\n" + jsonLabel + fields
		}
	})
}
