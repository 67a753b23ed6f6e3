// Package conflicts finds a transaction and the transactions that conflict with it, on all branches and in the mempool.
package conflicts
