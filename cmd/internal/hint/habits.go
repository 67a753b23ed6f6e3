package hint

// The tables in this file name a command by its words after cairn. Lists of words are separated by spaces.

// usualGroups are the groups that users most often leave out, the most usual one first.
var usualGroups = []string{"node", "wallet", "mine", "peers", "network"}

// usualCommands has the commands that a line may mean if it names only a group, the most likely one first.
var usualCommands = map[string][]string{
	"":        {"status", "regtest", "node start"},
	"node":    {"node list", "node start"},
	"wallet":  {"wallet balance"},
	"mine":    {"mine start", "mine generate"},
	"network": {"network list", "network show"},
	"lab":     {"lab up"},
}

// alsoCalled has other words for the last name of a command, mostly from bitcoin-cli, docker, git and Anvil.
var alsoCalled = map[string]string{
	"node":            "container daemon server",
	"node start":      "run daemon up launch begin boot spawn init create new add make resume serve",
	"node stop":       "down kill halt shutdown quit exit end terminate pause close",
	"node restart":    "reboot reload update",
	"node rm":         "remove delete del destroy",
	"node reset":      "wipe",
	"node list":       "ls ps all",
	"node logs":       "tail output",
	"wallet":          "account key",
	"wallet create":   "init new add make createwallet",
	"wallet list":     "ls all accounts wallets listwallets",
	"wallet balance":  "show info status funds money coins utxo unspent listunspent getbalance getbalances getwalletinfo",
	"wallet address":  "addr receive whoami getnewaddress",
	"wallet history":  "log transactions txs payments activity listtransactions",
	"wallet request":  "invoice",
	"wallet restore":  "recover import",
	"mine":            "miner mining",
	"mine start":      "on run begin resume enable",
	"mine stop":       "off pause halt end disable",
	"mine status":     "info show stats hashrate",
	"mine generate":   "gen block once generatetoaddress",
	"mine bench":      "benchmark",
	"peers":           "connection classmate",
	"peers add":       "connect link",
	"peers drop":      "disconnect remove rm kick",
	"peers off":       "disconnect offline isolate stop disable",
	"peers on":        "reconnect online connect start enable",
	"network":         "net coin",
	"network new":     "create init add make",
	"network list":    "ls all",
	"network show":    "info inspect",
	"network rm":      "remove delete del",
	"lab up":          "start run create new launch",
	"lab down":        "stop quit exit end shutdown rm",
	"lab status":      "ls ps nodes log info show",
	"lab heal":        "join unsplit reconnect",
	"lab cut":         "split partition disconnect isolate",
	"lab list":        "scenario",
	"lab play":        "lesson",
	"sim":             "simulate simulator simulation",
	"db":              "database",
	"db export":       "dump",
	"db verify":       "check fsck",
	"config":          "setting configuration",
	"config init":     "create new",
	"send":            "pay transfer give spend fund faucet airdrop sendtoaddress",
	"bump":            "bumpfee speedup",
	"cancel":          "abandontransaction undo",
	"status":          "info inspect show stats state health active running alive ping height sync chain blockchain getinfo",
	"block":           "chain blockchain getblock",
	"tx":              "transaction payment receipt show inspect gettransaction",
	"tips":            "branch branches fork head diff compare",
	"mempool":         "pool pending unconfirmed txpool",
	"watch":           "monitor top follow tui attach",
	"wait":            "await confirm",
	"explain":         "why",
	"rpc":             "call",
	"regtest":         "anvil",
	"verify-proof":    "verify",
	"finality verify": "check",
}

// joinedVerbs begin the commands that other programs write as one word, such as listnodes.
const joinedVerbs = "get list show create new start stop add send"

// fillers are the words that add nothing to a command.
const fillers = "cairn exec compose evm anvil hardhat eth get show list ls view check print info status " +
	"a is the my me of for to on with and new now latest last best tip current crn btc coin coins block blocks"

// needlessFlags are the flags of other programs that every command can do without.
const needlessFlags = "it y yes v verbose q quiet"

// usualValues has a value for a flag or an argument that the user has left without one.
var usualValues = map[string]string{"N": "1", "--wait": "1", "--until": "6", "--tail": "20", "--automine": "1"}

// valueKinds has the kind of a flag's value.
var valueKinds = map[string]kind{"node": node, "network": network}

var signatures = map[string]signature{
	"node start": {
		args: []kind{newNode}, isRepeatable: true, argumentFlags: "node", needlessFlags: "d detach daemon background bg",
	},
	"node restart":   {args: []kind{node}, isRepeatable: true, needlessFlags: "d detach"},
	"node stop":      {args: []kind{node}, argumentFlags: "name n nodes", needlessFlags: "f force"},
	"node logs":      {args: []kind{node}, isRepeatable: true, argumentFlags: "name", numberFlag: "tail"},
	"node rm":        {args: []kind{node}, harm: deletes, argumentFlags: "name"},
	"node reset":     {args: []kind{node}, harm: deletes, argumentFlags: "name", needlessFlags: "hard"},
	"node list":      {needlessFlags: "a all"},
	"send":           {args: []kind{payee, amount}, takesList: true, harm: pays, argumentFlags: "to address recipient amount value"},
	"wait":           {argumentFlags: "tx txid id"},
	"watch":          {args: []kind{id}, argumentFlags: "tx txid id", numberFlag: "until"},
	"tx":             {args: []kind{id}, argumentFlags: "id txid hash"},
	"bump":           {args: []kind{id}, harm: pays, argumentFlags: "id txid"},
	"cancel":         {args: []kind{id}, harm: pays, argumentFlags: "id txid"},
	"block":          {args: []kind{blockID}, argumentFlags: "height number id hash"},
	"wallet create":  {argumentFlags: "name"},
	"wallet history": {numberFlag: "limit"},
	"wallet request": {args: []kind{amount}, argumentFlags: "amount"},
	"mine start":     {suitsAllNodes: true},
	"mine stop":      {suitsAllNodes: true},
	"mine status":    {suitsAllNodes: true},
	"peers on":       {suitsAllNodes: true},
	"peers off":      {suitsAllNodes: true},
	"peers dismiss":  {harm: deletes},
	"mine reorg":     {harm: deletes},
	"mine generate":  {args: []kind{number}, argumentFlags: "n blocks count number"},
	"network new":    {argumentFlags: "name"},
	"network rm":     {args: []kind{network}, harm: deletes},
	"sim show":       {args: []kind{file}},
	"network show":   {args: []kind{network}},
	"lab up":         {args: []kind{number}},
	"lab start":      {args: []kind{labNode}},
	"lab stop":       {args: []kind{labNode}},
	"lab kill":       {args: []kind{labNode}},
	"lab wipe":       {args: []kind{labNode}, harm: deletes},
	"lab send":       {args: []kind{amount}, harm: pays, argumentFlags: "amount"},
	"rpc":            {args: []kind{method, anything}},
	"regtest":        {runsProgram: true},
	"course test":    {runsProgram: true},
	"course join":    {runsProgram: true},
}

// harmless lists the commands that change nothing, so that a suggestion may leave out any word.
var harmless = []string{
	"status", "block", "tips", "mempool", "peers", "watch", "version", "node list", "node logs", "mine status", "network list",
	"network show", "wallet balance", "wallet address", "wallet history", "wallet list", "lab status", "lab list",
}

// worksWithoutNode lists the commands that can query a node, but also work if it is stopped.
var worksWithoutNode = []string{"wallet address", "wallet request", "wallet restore", "risk"}

const backupNote = "`cairn help backup` says how to back up and restore a wallet"

const foregroundNote = "`cairn node start` runs a node in the background; " +
	"with flags instead of a command, as in `cairn node --mine`, it runs in the foreground"

// ambiguous has the notes for lines that can mean two commands, and so get no suggestion. A key omits the line's flags.
var ambiguous = map[string]string{"node run": foregroundNote}

// The first note that applies is shown, unless the line has a good reading.
var notes = []note{
	{"wallet wallets", "export dump backup save seed mnemonic words key keys", backupNote},
	{"wallet", "encrypt lock unlock protect", "only a new wallet gets a passphrase: `cairn wallet create --wallet new.json` asks for one"},
	{"backup backupwallet dumpwallet dumpprivkey", "", backupNote},
	{"pass passphrase password", "", "Cairn asks for a passphrase, or reads it from --passphrase-file or CAIRN_PASSPHRASE"},
	{"config settings", "set get edit show list ls path", "settings are in cairn.toml, which `cairn config init` creates: edit that file"},
	{"use switch select checkout", "", "add --node NAME or --network NAME to a command, or set CAIRN_NETWORK; `cairn node list` shows them"},
	{"restart", "all a", "run `cairn node stop --all`, and then `cairn node start --all`"},
	{"rm remove delete logs", "all a", "name each node; `cairn node list` shows them"},
	{"start up", "nodes count n 2 3 4 5", "`cairn node start NAME` starts one node, and `cairn lab up 3` three that you can cut apart"},
	{"tx bump cancel proof", "", "`cairn wallet history` lists your payments with their ids"},
	{"faucet fund airdrop mint", "", "coins come from mining: `cairn mine generate 10` mines ten blocks"},
	{"open page web ui gui dashboard explorer browser", "", "`cairn node list` shows the address of each node's page"},
	{"foreground fg", "node start run up", foregroundNote},
	{"status", "all a", "`cairn node list` shows all your nodes"},
	{"fee gas gas-price", "", "the fee is estimated; to choose it, give grains per 1000 bytes, as in --fee-rate 2000"},
	{"tutorial guide docs manual double-spend", "", "`cairn help tutorial` prints the tutorial, and `cairn help all` lists the other topics"},
}
