// Package history defines the format of the logs that nodes and labs write while they run. The judge reads these logs
// to decide whether the network kept its guarantees.
//
// A history is a text file with one JSON object per line, in chronological order. Each line is written with a single
// call to Write, so if the process is killed, at most the last line is incomplete. Readers skip unknown kinds and
// fields. Times are in milliseconds since 1970, according to the machine's clock, which all nodes of a lab share.
package history
