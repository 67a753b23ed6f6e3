package schnorr

import "github.com/btcsuite/btcd/btcec/v2"

// IsPublicKey reports whether an x-only key is the x coordinate of a point on the curve (BIP340, lift_x).
func IsPublicKey(key [32]byte) bool {
	_, err := btcec.ParsePubKey(append([]byte{2}, key[:]...))
	return err == nil
}
