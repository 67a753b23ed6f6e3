// Package internal groups the helpers that import nothing of Cairn outside this folder, and know nothing of blocks or
// payments. It has no code of its own.
//
// # Parts
//
// Files and processes:
//
//	oserr       recognises the errors of the operating system, also on Windows; renames files
//	owner       hands the files that root creates to the owner of their folder
//	atomicfile  writes files atomically, so that a crash never leaves an incomplete file
//	smallfile   reads keys and settings, up to a size limit
//	filelock    locks a file between processes
//	dirlock     locks a directory, so that only one process uses it
//	datadir     the names of the files in a data directory; recognises files that Cairn has written
//	detach      starts background processes
//	connlimit   limits the number of connections to a server
//
// Text:
//
//	english     counts and lists for messages
//	advice      finds the commands that a message suggests, says where to enter them, and quotes words for a shell
//	spelling    measures how similar two words are
//	nodename    a node's name in its user agent: how names are compared, and shortened for screens
//	hostport    reads HOST:PORT in a multiaddress, and recognises loopback
//	pathtext    stores paths that are not UTF-8 in JSON
//	phrase      marks the English texts that the page translates
//	release     compares versions of the program
//	sheet       reads CSV files as spreadsheet programs, R and pandas save them, and writes such files
package internal
