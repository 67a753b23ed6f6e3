// Package rpc implements the node's JSON-RPC interface: server and client.
//
// A program calls a node through a [Client], which [Dial] returns for the node's address and its [Cookie].
// [Client.Call] calls a method by name, and decodes the result into a type such as [Status]; docs/rpc.md lists the
// methods and their results. [Client.Follow] receives the node's events.
//
// A [Server] supports JSON-RPC 1.0, 1.1 and 2.0 over HTTP. Method names, parameter order, field names and error codes
// are those of Bitcoin Core wherever the meaning is the same, so that existing clients work unchanged. The server
// stores no chain state: it reads everything from a [Backend], and each method that needs several values reads them
// from one [Snapshot]. The files backend*.go declare all that a node must provide.
//
// The table in table.go contains each method's name, parameters, result type and handler. It is used to dispatch
// calls, to write help texts and the OpenRPC document, and to parse command lines.
//
// # Parts
//
// Read this package first, and then:
//
//	deposit  the deposits to credit and to take back since a cursor
//	metrics  serves metrics to Prometheus; a dashboard and alert rules
//	web      serves the web page, whose built files it embeds
package rpc
