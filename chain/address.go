package chain

import (
	"encoding/hex"
	"fmt"
	"strings"

	"github.com/btcsuite/btcd/address/v2/bech32"
)

// addressVersion precedes the key in every address, like the witness version in Bitcoin's addresses.
const addressVersion = 0

// Address is an x-only public key (BIP340). The holder of the private key can spend the coins paid to it.
// Params.FormatAddress returns the text form for users, which starts with the network's prefix.
type Address [32]byte

// String returns the key in hex. Use Params.FormatAddress for the form that users know.
func (a Address) String() string { return hex.EncodeToString(a[:]) }

// FormatAddress returns the address in bech32m (BIP350), starting with the network's prefix.
func (p *Params) FormatAddress(a Address) string {
	data, err := bech32.ConvertBits(a[:], 8, 5, true)
	if err != nil {
		panic(err) // cannot happen: 32 bytes can always be converted
	}
	s, err := bech32.EncodeM(p.Prefix, append([]byte{addressVersion}, data...))
	if err != nil {
		panic(err) // cannot happen: NewParams has validated the prefix
	}
	return s
}

// ParseAddress parses an address of this network. If s is invalid, the error gives the reason, such as a typing error
// or an address of another network.
func (p *Params) ParseAddress(s string) (a Address, err error) {
	prefix, data, version, err := bech32.DecodeGeneric(s)
	switch {
	case looksLikeBitcoin(s) && !strings.HasPrefix(strings.ToLower(s), p.Prefix+"1"):
		return a, fmt.Errorf("%q is a Bitcoin address: addresses of this network start with %s1", s, p.Prefix)
	case !strings.Contains(s, "1"):
		return a, fmt.Errorf("%q is not an address: addresses of this network start with %s1", s, p.Prefix)
	case err != nil || version != bech32.VersionM:
		return a, fmt.Errorf("address %q is mistyped or truncated: its checksum is wrong", s)
	}
	if prefix != p.Prefix {
		return a, fmt.Errorf("address %q belongs to another network (%s…): addresses of this network start with %s1", s, prefix, p.Prefix)
	}
	if len(data) == 0 || data[0] != addressVersion {
		return a, fmt.Errorf("address %q has an unknown version", s)
	}
	key, err := bech32.ConvertBits(data[1:], 5, 8, false)
	if err != nil || len(key) != len(a) {
		return a, fmt.Errorf("address %q does not hold a key of %d bytes", s, len(a))
	}
	copy(a[:], key)
	return a, nil
}

// looksLikeBitcoin reports whether s resembles an address of one of Bitcoin's networks. It does not verify the
// checksum.
func looksLikeBitcoin(s string) bool {
	for _, prefix := range []string{"bc1", "tb1", "bcrt1"} {
		if strings.HasPrefix(strings.ToLower(s), prefix) {
			return true
		}
	}
	const base58 = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz"
	return len(s) >= 26 && len(s) <= 35 && strings.Trim(s, base58) == "" && strings.ContainsAny(s[:1], "123mn")
}

// validPrefix reports whether s is a valid address prefix: 1 to 10 characters that bech32 allows, none of them
// upper-case. New networks should use only letters, but some existing ones use other characters.
func validPrefix(s string) bool {
	ok := len(s) >= 1 && len(s) <= 10 && s == strings.ToLower(s)
	for _, c := range s {
		ok = ok && c >= 33 && c <= 126
	}
	return ok
}
