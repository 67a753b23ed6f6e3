package p2p

import (
	"github.com/libp2p/go-libp2p/core/crypto"

	"cairn/p2p/hostkey"
)

// NewKey generates an Ed25519 key, which identifies a node.
func NewKey() (crypto.PrivKey, error) { return hostkey.New() }

// LoadKey reads the node's identity from a file. If the file does not exist, LoadKey generates a new identity and
// writes it to a file that only its owner can read.
func LoadKey(path string) (crypto.PrivKey, error) { return hostkey.Load(path) }
