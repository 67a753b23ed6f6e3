// Package walletcmd contains the commands that use a wallet file: wallet and its subcommands, send, bump and cancel.
// They sign payments themselves, and send the node only the signed transaction.
package walletcmd
