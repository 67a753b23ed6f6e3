package stratum

import (
	"bytes"
	"math/big"
	"strings"

	"github.com/btcsuite/btcd/address/v2/base58"

	"cairn/chain"
)

// bitcoinAddress reports whether a login name is an address of Bitcoin or of one of its test networks. A miner with
// such a name was configured for Bitcoin. If its login were accepted, its blocks would pay the node's own address.
func bitcoinAddress(name string) bool {
	for _, prefix := range []string{"bc1", "tb1", "bcrt1"} { // prefixes of BIP173 addresses
		if strings.HasPrefix(strings.ToLower(name), prefix) && len(name) >= len(prefix)+39 {
			return true
		}
	}
	return base58Address(name)
}

// base58Address reports whether a name encodes a version byte, a 20-byte hash and their checksum.
func base58Address(name string) bool {
	const size = 1 + 20 + 4
	if len(name) < 25 || len(name) > 35 {
		return false
	}
	n := new(big.Int).SetBytes(base58.Decode(name)) // 0 if the name is not base58; the checksum is then wrong
	if n.BitLen() > 8*size {
		return false
	}
	raw := n.FillBytes(make([]byte, size))
	sum := chain.SumHash(raw[:size-4])
	return bytes.Equal(sum[:4], raw[size-4:])
}
