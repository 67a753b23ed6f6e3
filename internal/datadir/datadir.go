// Package datadir names the files in a node's data directory, and recognises those that Cairn has written under other
// names. The files of the database belong to package store.
package datadir

import (
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"cairn/internal/smallfile"
)

// Names of files and folders in a data directory.
const (
	Config       = "cairn.toml"
	Cookie       = ".cookie"
	Wallet       = "wallet.json"
	RPCAddr      = "rpc.addr" // the node's RPC address, while the node is running
	HostKey      = "node.key" // private key that identifies the node to its peers
	Peers        = "peers.json"
	Bans         = "bans.json"
	Network      = "network.json" // rules of the network to which the directory belongs
	LastStart    = "start.json"   // the node's ports, and the flags of its last start
	ValidatorKey = "validator.key"
	Votes        = "votes"         // folder for the votes of a network with validators
	Log          = "log"           // output of a node in the background or in a lab
	OlderLog     = "log.1"         // the lines before those of Log
	History      = "history.jsonl" // history of a node in a lab
)

// RemoveStaleRPCAddr removes the file rpc.addr that a crash may have left. Commands would otherwise dial that
// address. The caller must hold the directory's lock, and not serve RPC yet.
func RemoveStaleRPCAddr(dir string) {
	_ = os.Remove(filepath.Join(dir, RPCAddr)) // it rarely exists
}

// Patterns returns patterns (see path.Match) for the names above, and for the temporary files, locks and journals
// beside them.
func Patterns() []string {
	return []string{
		Cookie + "*", RPCAddr, Wallet + "*", HostKey + "*", Peers + "*", Bans + "*", Network + "*",
		Config, Log, OlderLog + "*", History, ValidatorKey + "*", Votes, LastStart + "*",
	}
}

// Expected returns patterns for all files in dir that do not keep a node from creating its chain there. A directory
// with a network file is a data directory, whatever else it contains; every program that creates a chain writes one.
// Before that, the patterns match Patterns, the files that Cairn may have written, the files to which this process
// prints, and the given ones, which the user has named in flags.
func Expected(dir string, given ...string) []string {
	var network struct{ Genesis string }
	if raw, err := smallfile.Read(filepath.Join(dir, Network)); err == nil && json.Unmarshal(raw, &network) == nil && network.Genesis != "" {
		return []string{"*"}
	}
	var named []os.FileInfo
	for _, path := range given {
		if info, err := os.Stat(path); err == nil {
			named = append(named, info)
		}
	}
	for _, stream := range []*os.File{os.Stdout, os.Stderr} {
		if info, err := stream.Stat(); err == nil {
			named = append(named, info)
		}
	}
	patterns := Patterns()
	files, _ := os.ReadDir(dir) // the store reports a directory that it cannot read
	for _, f := range files {
		path := filepath.Join(dir, f.Name())
		if isUserFolder(path) {
			patterns = append(patterns, f.Name())
		}
		info, err := os.Stat(path)
		if err != nil || !info.Mode().IsRegular() {
			continue
		}
		isNamed := slices.ContainsFunc(named, func(other os.FileInfo) bool { return os.SameFile(info, other) })
		if isNamed || writtenByCairn(path) {
			literal := quoteMeta.Replace(f.Name())
			patterns = append(patterns, literal, literal+".*") // the second matches a wallet's journal, or a rotated log
		}
	}
	return patterns
}

// isUserFolder reports whether commands may have created a folder for the user in a new data directory. A service's
// data directory is often its home, where --join saves a network before the node creates its chain.
func isUserFolder(path string) bool {
	switch filepath.Base(path) {
	case ".cairn":
		return true
	case "networks": // if the data directory is ~/.cairn itself
		return filepath.Base(filepath.Dir(path)) == ".cairn"
	case "nodes": // likewise; commands list and start nodes with hidden files
		files, err := os.ReadDir(path)
		return err == nil && !slices.ContainsFunc(files, func(f os.DirEntry) bool { return !strings.HasPrefix(f.Name(), ".") })
	}
	return false
}

var quoteMeta = strings.NewReplacer(`\`, `\\`, `*`, `\*`, `?`, `\?`, `[`, `\[`)

// beginnings matches the first bytes of the files that Cairn writes before it has a chain: a wallet, and the error of a
// start that failed.
var beginnings = regexp.MustCompile(`^\{\s*"format": ?"cairn-|^cairn: `)

// writtenByCairn reports whether a file begins like one of Cairn's. An empty log counts too, because a program such as
// tee creates it before the node has printed anything.
func writtenByCairn(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	begin, err := io.ReadAll(io.LimitReader(f, 128))
	return err == nil && (beginnings.Match(begin) || len(begin) == 0 && filepath.Ext(path) == ".log")
}
