package stratum

import (
	"strings"
	"unicode"

	"cairn/chain"
)

// minAddress is the length from which a word in a login name is treated as a mistyped address.
const minAddress = 40

// payoutAddress returns the payout address for a miner's blocks, given its login name. The name is an address,
// optionally followed by a dot and a name for the machine. With any other name, the blocks pay the node's own address.
// A name with a misplaced or mistyped address is rejected.
func (s *Server) payoutAddress(name string) (pay chain.Address, why *protocolError) {
	if len(name) > maxName || strings.ContainsFunc(name, func(r rune) bool { return !unicode.IsPrint(r) || r == unicode.ReplacementChar }) {
		return pay, loginRefused("a name has at most 128 printable characters")
	}
	owner := s.addressOfLogin(strings.TrimSpace(name))
	if pay, err := s.cfg.Params.ParseAddress(owner); err == nil {
		return pay, nil
	}
	if fault := addressFault(s.cfg.Params, name, owner); fault != "" {
		return pay, loginRefused(fault)
	}
	if s.cfg.Pay == nil {
		return pay, loginRefused("this node has no address of its own: log in with the address to pay")
	}
	pay, err := s.cfg.Pay()
	if err != nil {
		return pay, loginRefused(err.Error() + "; or log in with the address to pay")
	}
	return pay, nil
}

// addressOfLogin returns the part of a login name before the first dot, which should be an address. The machine's name
// follows the dot. Dots in the network's address prefix do not count.
func (s *Server) addressOfLogin(name string) string {
	prefix := 0
	if p := s.cfg.Params.Prefix; strings.HasPrefix(strings.ToLower(name), p+"1") {
		prefix = len(p)
	}
	owner, _, _ := strings.Cut(name[prefix:], ".")
	return strings.TrimSpace(name[:prefix] + owner)
}

// addressFault returns an error message if a login name contains a misplaced or mistyped address, and "" otherwise.
// owner is the part of the name before the first dot, which is not a valid address. Such a login must fail, because
// the miner's blocks would otherwise pay the node.
func addressFault(p *chain.Params, name, owner string) string {
	words := strings.FieldsFunc(name, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	for _, word := range append(words, owner) {
		_, err := p.ParseAddress(word)
		prefixed := strings.HasPrefix(strings.ToLower(word), p.Prefix+"1")
		switch {
		case err == nil:
			return "write the address first, and put a dot before the machine's name"
		case bitcoinAddress(word):
			return "this is an address of Bitcoin: log in with one of this network, which begins with " + p.Prefix + "1"
		case prefixed && len(word) >= minAddress, word == owner && (prefixed || len(word) >= minAddress):
			return err.Error()
		}
	}
	return ""
}
