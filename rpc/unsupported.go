package rpc

import (
	"fmt"
	"slices"
	"strings"

	"cairn/internal/spelling"
)

// unsupportedMethods is a group of Bitcoin Core's methods that this node does not support for the same reason.
type unsupportedMethods struct {
	names   string // method names, separated by spaces
	instead string // what to use instead, or why there is no alternative
}

// unsupported lists all methods of Bitcoin Core 27 that this node does not support.
var unsupported = []unsupportedMethods{
	{"getnewaddress getrawchangeaddress", "the node holds no keys: `cairn wallet address` shows an address of yours"},
	{
		"getbalance getbalances getunconfirmedbalance getwalletinfo",
		"the node holds no keys: `cairn wallet balance` shows the balance of yours",
	},
	{"sendtoaddress sendmany send sendall", "the node holds no keys: `cairn send ADDRESS AMOUNT` signs and submits a payment"},
	{"listsinceblock", "the node holds no keys: getdeposits lists the new and undone payments to any addresses"},
	{
		"listtransactions gettransaction",
		"the node holds no keys: `cairn wallet history` lists your payments, and getrawtransaction shows any transaction",
	},
	{"listunspent", "the node holds no keys: getaddresscoins lists the unspent outputs of an address"},
	{"getreceivedbyaddress getreceivedbylabel listreceivedbyaddress listreceivedbylabel getaddressinfo " +
		"getaddressesbylabel listaddressgroupings", "the node holds no keys: getaddresshistory works for any address"},
	{
		"importaddress importdescriptors importmulti importpubkey importprunedfunds removeprunedfunds rescanblockchain " +
			"abortrescan listdescriptors setlabel listlabels",
		"the node watches no wallet: getaddresshistory and getaddresscoins work for any address without a rescan",
	},
	{
		"createwallet createwalletdescriptor restorewallet importwallet importprivkey sethdseed upgradewallet migratewallet",
		"the node holds no keys: `cairn wallet create` and `cairn wallet restore` make a wallet",
	},
	{
		"loadwallet unloadwallet listwallets listwalletdir backupwallet dumpwallet dumpprivkey gethdkeys",
		"the node holds no keys: `cairn wallet list` names your wallet files",
	},
	{
		"walletpassphrase walletpassphrasechange walletlock encryptwallet keypoolrefill newkeypool setwalletflag " +
			"settxfee lockunspent listlockunspent simulaterawtransaction walletdisplayaddress enumeratesigners",
		"the node holds no keys: see `cairn wallet --help`",
	},
	{"bumpfee psbtbumpfee prioritisetransaction getprioritisedtransactions", "only fees determine the order: `cairn bump TXID` raises one"},
	{"abandontransaction", "`cairn cancel TXID` cancels a waiting payment"},
	{
		"createrawtransaction fundrawtransaction signrawtransactionwithkey signrawtransactionwithwallet combinerawtransaction",
		"transactions have their own format: `cairn send --sign-only` builds and signs one",
	},
	{
		"analyzepsbt combinepsbt converttopsbt createpsbt decodepsbt descriptorprocesspsbt finalizepsbt joinpsbts " +
			"utxoupdatepsbt walletcreatefundedpsbt walletprocesspsbt",
		"payments are signed in one place, so partially signed ones are not needed: `cairn send --sign-only` builds and signs one",
	},
	{"signmessage signmessagewithprivkey verifymessage", "keys only sign payments"},
	{"createmultisig addmultisigaddress decodescript deriveaddresses getdescriptorinfo", "there are no scripts: an address is a key"},
	{"submitpackage", "submit the transactions one by one with sendrawtransaction, parents first"},
	{"generateblock generatetodescriptor", "use generatetoaddress"},
	{"getblockfilter scanblocks", "use getaddresshistory"},
	{"getblockfrompeer", "the node downloads all blocks automatically"},
	{"pruneblockchain", "the node keeps every block"},
	{"dumptxoutset loadtxoutset importmempool", "`cairn db export` and `cairn db import` copy a chain"},
	{"getaddrmaninfo", "use getnodeaddresses"},
	{"estimatefee estimaterawfee", "use estimatesmartfee"},
	{"getinfo", "use getstatus"},
}

// hint returns a text to append to the error for an unknown method: an alternative, a similar name, or "" if there is
// neither.
func hint(name string) string {
	if instead := Instead(name); instead != "" {
		return ": " + instead
	}
	return didYouMean(name)
}

// Instead returns the alternative to a Bitcoin Core method that this node does not support, or the reason why there
// is none. It returns "" for other names.
func Instead(name string) string {
	for _, u := range unsupported {
		if slices.Contains(strings.Fields(u.names), name) {
			return u.instead
		}
	}
	return ""
}

// slips determines how many spelling mistakes are tolerated in a method name: one for every four letters.
const slips = 4

// didYouMean returns a hint with the most similar method name, or "" if no name is similar enough.
func didYouMean(name string) string {
	if len(name) > 2*len("getmempooldescendants") {
		return "" // too long to be a misspelt method name
	}
	best := spelling.Nearest(name, Methods(), max(1, len(name)/slips))
	if best == "" {
		return ""
	}
	return fmt.Sprintf(": did you mean %s?", best)
}
