// Package query contains the commands that query a running node by RPC: status, tips, block, tx, explain, mempool,
// peers, proof, verify-proof, risk, rpc and wait.
package query
