package classmate

import (
	"bytes"
	"slices"

	"cairn/chain"
)

// markTag precedes the address in a mark, which is the end of a coinbase's Extra.
const markTag = "/offer/"

// WithMark returns a copy of a block template whose coinbase states the address that its miner offers. If Extra has no
// room for that, it returns the template.
func WithMark(template *chain.Block, offered chain.Address) *chain.Block {
	cb := *template.Coinbase
	cb.Extra = slices.Concat(cb.Extra, []byte(markTag), offered[:])
	if len(cb.Extra) > chain.MaxExtra {
		return template
	}
	b := &chain.Block{Header: template.Header, Coinbase: &cb, Txs: template.Txs}
	b.Header.Root, _ = chain.MerkleRoot(b.Leaves())
	return b
}

// MarkOf returns the address in a coinbase's mark, if it has one. Any miner can write any address there.
func MarkOf(cb *chain.Coinbase) (offered chain.Address, ok bool) {
	start := len(cb.Extra) - len(offered)
	if start < 0 || !bytes.HasSuffix(cb.Extra[:start], []byte(markTag)) {
		return offered, false
	}
	return chain.Address(cb.Extra[start:]), true
}
