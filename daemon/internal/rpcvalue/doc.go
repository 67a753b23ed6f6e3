// Package rpcvalue converts the node's values to the form in which RPC results contain them.
package rpcvalue
