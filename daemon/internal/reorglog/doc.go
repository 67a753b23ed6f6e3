// Package reorglog stores records of recent reorganisations, so that the node can still report them after a restart,
// along with the fate of their transactions.
//
// Each record is encoded as JSON and divided into pieces. There is a fixed number of slots for records, and new records
// replace the oldest.
package reorglog
