// Package censuskeeper connects a census.Machine to the event loop, the network and the store.
package censuskeeper
