// Package connlimit limits the number of open connections of a server. Without a limit, clients could use up all
// files that the process may open, and leave none for the database and the peers.
package connlimit
