// Package nodeclient asks a running node by RPC on behalf of a command. It has typed calls, the node's knowledge about
// a payment, the names of its peers, and a waiter for its events. It also resolves the abbreviated ids and the names
// that users type.
package nodeclient
