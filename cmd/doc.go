// Package cmd groups the programs: cairn, which users run, and the simulator for browsers. It has no code of its own.
// README.md names the file of each command.
//
// # Parts
//
//	cairn                   the command tree, help and completion
//	cairnwasm               the simulator as a WebAssembly library, for the page
//	cairnwasm/build         compiles and compresses that library
//
// These have the commands. Only cairn and tests import them, so a command can change without the others. If a command
// runs another, as `cairn lab` runs `cairn node`, cairn/root.go passes that in.
//
//	internal/nodecmd        node, network, regtest, mine, db and finality: resolves a node's settings, and manages
//	                        nodes
//	internal/walletcmd      wallet, send, bump and cancel
//	internal/query          commands that query a node, such as status, tx, explain and wait
//	internal/tui            watch, and the live screen of a lab
//	internal/labcmd         lab and sim
//	internal/coursecmd      course
//
// These read a command line, and find its node:
//
//	internal/cmdutil        runs a command: its Env, flags and their sources, prompts, signals and exit codes. It
//	                        depends on neither libp2p nor Badger, which would slow down the linking of its users' tests
//	internal/configfile     cairn.toml: its keys, its reader, and the file that `config init` writes
//	internal/target         which node a command means
//	internal/localnode      this user's nodes: their names, folders and last starts; named networks
//	internal/hint           finds the command that the user meant by a line that has failed
//	internal/flagname       what other programs call Cairn's flags
//
// These ask a node, and read wallets:
//
//	internal/nodeclient     calls a node, and resolves abbreviated ids and the names of peers and payees
//	internal/confirmation   waits for payments, and describes their depth, risk and verdict
//	internal/localwallet    opens the user's wallet
//	internal/walletview     a wallet's coins, balance, used addresses and history as one node reports them, with a
//	                        cache
//	internal/labview        polls the nodes of a running lab
//
// These format text, and parse it:
//
//	internal/terminal       text that fits the terminal: wrapping, tables, lists and progress bars
//	internal/valuetext      values such as durations, hash rates and probabilities
//	internal/statustext     a node's state: its stalls, warnings and mining
//	internal/invoice        payment requests
//
// These run a node, or another program:
//
//	internal/noderun        runs one node from its resolved settings; knows no flags
//	internal/neighbourhood  reads the folders of this user's other nodes on a network, and decides which are linked
//	                        or kept apart
//	internal/compactors     lets the store pause Badger's compactors until they have work, and the tables are
//	                        verified
//	internal/mmaphook       lets the store allocate disk space before Badger maps a file into memory, and turns off
//	                        read-ahead for its logs
//	internal/subprocess     child and detached processes, the pager and the browser
//
// Only tests use these:
//
//	internal/cmdtest        runs commands inside the test's process
//	cairn/cairntest         runs the built program
package cmd
