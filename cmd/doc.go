// Package cmd groups the programs: cairn, which users run, and the simulator for browsers. It has no code of its own.
// README.md names the file of each command.
//
// # Parts
//
//	cairn                   the command tree, help and completion
//	cairnwasm               the simulator as a WebAssembly library, for the page
//	cairnwasm/build         compiles and compresses that library
//
// A command line passes through these, in this order:
//
//	internal/cmdutil        what all commands share: flags and their sources, output, exit codes. It depends on
//	                        neither libp2p nor Badger, which would slow down the linking of every test of a command
//	internal/configfile     cairn.toml: its keys, its reader, and the file that `config init` writes
//	internal/target         which node a command means
//	internal/localnode      this user's nodes: their names, folders and last starts; named networks
//	internal/hint           finds the command that the user meant by a line that has failed
//	internal/flagname       what other programs call Cairn's flags
//
// These have the commands:
//
//	internal/nodecmd        node, network, regtest, mine, db and finality: resolves a node's settings, and manages
//	                        nodes
//	internal/walletcmd      wallet, send, bump and cancel
//	internal/query          commands that query a node, such as status, tx, explain and wait
//	internal/tui            watch, and the live screen of a lab
//	internal/labcmd         lab and sim
//	internal/coursecmd      course
//
// The commands build on these:
//
//	internal/noderun        runs one node from its resolved settings; knows no flags
//	internal/neighbourhood  reads the folders of this user's other nodes on a network, and decides which are linked
//	                        or kept apart
//	internal/compactors     lets the store pause Badger's compactors until they have work, and the tables are
//	                        verified
//	internal/mmaphook       lets the store allocate disk space before Badger maps a file into memory, and turns off
//	                        read-ahead for its logs
//	internal/walletview     a wallet's coins, balance, used addresses and history as one node reports them, with a
//	                        cache
//	internal/nodeclient     asks a node, and resolves abbreviated ids and names
//	internal/subprocess     runs other programs: children, detached processes, the pager and the browser
//	internal/confirmation   waits for payments, and describes their depth, risk and verdict
//	internal/localwallet    opens the user's wallet
//	internal/statustext     describes a node's state: its stalls, warnings and mining
//	internal/terminal       text that fits the terminal: wrapping, tables, lists and progress bars
//	internal/valuetext      formats and parses values, such as durations, hash rates and probabilities
//	internal/invoice        reads and writes payment requests
//	internal/labview        polls the nodes of a running lab
//
// Only tests use these:
//
//	internal/cmdtest        runs commands inside the test's process
//	cairn/cairntest         runs the built program
package cmd
