// Command cairn runs nodes, wallets, labs and simulations of a Cairn network.
//
// This package assembles the command tree (root.go), and adds help texts, help topics and shell completion. The
// commands are in the packages below cmd/internal:
//
//	nodecmd    node, network, regtest, mine, db, finality
//	labcmd     lab, sim
//	coursecmd  course
//	walletcmd  wallet, send, bump, cancel
//	query      status, tips, block, tx, explain, mempool, peers, proof, verify-proof, risk, rpc, wait
//	tui        watch
//	cmdutil    what all commands share
//
// `cairn config` is in config.go. If a command fails, package hint looks for the one that the user meant.
//
// Flags can also be set in the environment and in cairn.toml. Results are printed as text or, with --json, as JSON.
//
// The exit code is 0 for success, 1 for failure, and 2 for a timeout or an unknown outcome. For some commands, 1 is a
// regular result; these commands exit with 64 if their arguments are invalid.
package main
