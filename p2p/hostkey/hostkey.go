// Package hostkey reads and writes the key that identifies a node to its peers. It is apart from package p2p so that a
// program can prepare a node without linking the libp2p host.
package hostkey

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"

	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/crypto/pb"
	"github.com/libp2p/go-libp2p/core/peer"

	"cairn/internal/atomicfile"
	"cairn/internal/smallfile"
)

// New generates an Ed25519 key, which identifies a node.
func New() (crypto.PrivKey, error) {
	key, _, err := crypto.GenerateEd25519Key(rand.Reader)
	return key, err
}

// Load reads the node's identity from a file. If the file does not exist, Load generates a new identity and
// writes it to a file that only its owner can read.
func Load(path string) (crypto.PrivKey, error) {
	key, err := Read(path)
	if errors.Is(err, fs.ErrNotExist) {
		return create(path)
	}
	return key, err
}

// Read is like Load, but never creates the file.
func Read(path string) (crypto.PrivKey, error) {
	raw, err := smallfile.Read(path)
	if err != nil {
		return nil, fmt.Errorf("host key: %w", err)
	}
	key, err := crypto.UnmarshalPrivateKey(raw)
	if err == nil && key.Type() != pb.KeyType_Ed25519 {
		err = fmt.Errorf("it is of type %v, not Ed25519", key.Type())
	}
	if err != nil {
		return nil, fmt.Errorf("host key %s is damaged (%w): restore it, or move it away to become a new peer", path, err)
	}
	return key, nil
}

func create(path string) (crypto.PrivKey, error) {
	key, err := New()
	if err != nil {
		return nil, fmt.Errorf("host key: %w", err)
	}
	raw, err := crypto.MarshalPrivateKey(key)
	if err != nil {
		return nil, fmt.Errorf("host key: %w", err)
	}
	if err := atomicfile.Write(path, raw); err != nil {
		return nil, fmt.Errorf("host key: %w", err)
	}
	return key, nil
}

// ID returns the text form of the id that a key gives its node.
func ID(key crypto.PrivKey) string {
	id, _ := peer.IDFromPrivateKey(key) // a node with an unusable key fails to start
	return id.String()
}
