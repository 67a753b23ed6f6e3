// Package validatorkey reads and writes the file that contains a validator's private key, as 64 hex digits.
package validatorkey

import (
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"path/filepath"
	"strings"

	"cairn/chain/schnorr"
	"cairn/internal/atomicfile"
	"cairn/internal/owner"
	"cairn/internal/smallfile"
	"cairn/node/finality"
)

// File is the name of the key's file in a data directory. The key has no flag of its own, so that it stays with the
// record of its votes: a validator that forgets them may convict itself.
const File = "validator.key"

// Votes is the name of the folder in a data directory that contains the record of the votes.
const Votes = "votes"

// Create writes a new key to a data directory, and records that it has never voted. A crash between the two writes
// leaves a validator that listens before it votes. If there already is a key, the error wraps fs.ErrExist.
func Create(dir string) (*schnorr.PrivateKey, error) {
	var secret [32]byte
	_, _ = rand.Read(secret[:]) // never fails
	key, err := schnorr.NewPrivateKey(secret)
	if err != nil {
		return nil, err
	}
	if err := atomicfile.Create(filepath.Join(dir, File), fmt.Appendf(nil, "%x\n", secret)); err != nil {
		return nil, err
	}
	if err := owner.MkdirAll(filepath.Join(dir, Votes), 0o700); err != nil {
		return nil, err
	}
	return &key, atomicfile.Write(filepath.Join(dir, Votes, finality.RecordKey), finality.UnusedRecord(key.Public()))
}

// Load reads the key in a data directory. If there is none, the error wraps fs.ErrNotExist.
func Load(dir string) (*schnorr.PrivateKey, error) {
	path := filepath.Join(dir, File)
	text, err := smallfile.Read(path)
	if err != nil {
		return nil, err
	}
	if secret, err := hex.DecodeString(strings.TrimSpace(string(text))); err == nil && len(secret) == 32 {
		if key, err := schnorr.NewPrivateKey([32]byte(secret)); err == nil {
			return &key, nil
		}
	}
	return nil, fmt.Errorf("%s is damaged: restore it, or move it away to run the node without voting", path)
}
