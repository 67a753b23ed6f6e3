// Package noderun runs one node in this process: it opens the database, starts the daemon and its servers, and tells
// the daemon about the user's other nodes and wallets.
//
// All that it knows of the user's wishes is a Setup, which package nodecmd resolves from flags, the environment and the
// config file. It reads none of these itself, and its errors name no flag.
package noderun
