// Package localnode finds this user's nodes on this computer, and turns a name into one of them.
//
// A node is its data directory. There is no supervisor and no central state that a crash could leave wrong: the
// directory's lock shows whether the node runs, and its start.json how it was last started.
//
//	~/.cairn/NETWORK                the usual node of a network, called home unless it has a --name
//	~/.cairn/nodes/NAME             a node of `cairn node start NAME`
//	~/.cairn/nodes/.elsewhere/*     for each node with another --data-dir, a file with its path
//	~/.cairn/networks/NAME.json     the file of a named network
//	~/.cairn/networks/NAME.inviter  the inviter that has sent this file, if one has; see ClassOf
package localnode
