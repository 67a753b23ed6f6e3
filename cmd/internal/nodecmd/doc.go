// Package nodecmd contains the commands that run a node or maintain its data: node, regtest, mine and db.
package nodecmd
