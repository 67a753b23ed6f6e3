package p2p

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"

	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/crypto/pb"

	"cairn/atomicfile"
	"cairn/internal/smallfile"
)

// NewKey generates an Ed25519 key, which identifies a node.
func NewKey() (crypto.PrivKey, error) {
	key, _, err := crypto.GenerateEd25519Key(rand.Reader)
	return key, err
}

// LoadKey reads the node's identity from a file. If the file does not exist, LoadKey generates a new identity and
// writes it to a file that only its owner can read.
func LoadKey(path string) (crypto.PrivKey, error) {
	raw, err := smallfile.Read(path)
	if errors.Is(err, fs.ErrNotExist) {
		return createKey(path)
	}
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

func createKey(path string) (crypto.PrivKey, error) {
	key, err := NewKey()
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
