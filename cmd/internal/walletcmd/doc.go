// Package walletcmd contains the commands that use a wallet file: wallet and its subcommands, send, bump and cancel.
// They sign payments themselves, so the node never sees the keys.
package walletcmd
