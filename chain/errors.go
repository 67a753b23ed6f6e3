package chain

import (
	"errors"
	"fmt"
	"slices"
)

// Kind identifies the rule that a transaction or block breaks. For rules that Bitcoin has as well, the text is
// Bitcoin's reject reason (BIP22, Bitcoin Core).
type Kind string

// Kinds of broken rules. MissingCoin and ImmatureCoin depend on the branch: the same transaction may be valid on
// another one. A transaction or block that breaks any other rule is invalid on every chain.
const (
	Malformed     Kind = "malformed"          // the data is not a canonical encoding
	BadVersion    Kind = "bad-version"        // the header version is not 1, apart from the bits that miners may change (BIP320)
	HighHash      Kind = "high-hash"          // the block id is above the target, so the proof of work is insufficient
	BadBits       Kind = "bad-diffbits"       // the target is invalid, too easy, or not the required one
	TooOld        Kind = "time-too-old"       // the timestamp is earlier than the parent's
	BadRoot       Kind = "bad-txnmrklroot"    // the merkle root of the transactions differs from the one in the header
	Mutated       Kind = "bad-txns-duplicate" // another list of transactions may have the same merkle root (CVE-2012-2459, CVE-2017-12842)
	BadLength     Kind = "bad-blk-length"     // the block is too large
	BadCoinbase   Kind = "bad-cb-length"      // the coinbase is too short or too long
	BadHeight     Kind = "bad-cb-height"      // the coinbase contains the wrong height
	BadReward     Kind = "bad-cb-amount"      // the coinbase pays more than subsidy plus fees
	LooseCoinbase Kind = "coinbase"           // a coinbase is outside a block, or is not the first transaction of its block
	NoInputs      Kind = "bad-txns-vin-empty"
	NoOutputs     Kind = "bad-txns-vout-empty"
	ZeroOutput    Kind = "bad-txns-vout-zero"             // an output has the value 0
	TooLarge      Kind = "bad-txns-vout-toolarge"         // an amount or a sum of amounts is above MaxAmount
	BelowOut      Kind = "bad-txns-in-belowout"           // the outputs are worth more than the inputs
	RepeatedInput Kind = "bad-txns-inputs-duplicate"      // two inputs of a transaction spend the same coin
	BadSignature  Kind = "bad-txns-signature"             // a signature is invalid (BIP340)
	Mismatch      Kind = "bad-txns-input-mismatch"        // the owner or value stated in an input differs from the coin's
	BadParent     Kind = "bad-prevblk"                    // the parent is invalid, or is not the expected block
	MissingCoin   Kind = "bad-txns-inputs-missingorspent" // an input spends a coin that does not exist on this chain or is already spent
	ImmatureCoin  Kind = "bad-txns-premature-spend-of-coinbase"
)

// Kinds returns all kinds defined in this package.
func Kinds() []Kind {
	return []Kind{
		Malformed, BadVersion, HighHash, BadBits, TooOld, BadRoot, Mutated, BadLength,
		BadCoinbase, BadHeight, BadReward, LooseCoinbase, NoInputs, NoOutputs, ZeroOutput,
		TooLarge, BelowOut, RepeatedInput, BadSignature, Mismatch, BadParent, MissingCoin,
		ImmatureCoin,
	}
}

// Everywhere reports whether a transaction or block that breaks this rule is invalid on every chain. Honest peers do
// not relay such data, except for blocks with an invalid parent (BadParent): without the parent's body, a peer cannot
// know that the parent is invalid. Everywhere returns false for kinds defined in other packages, such as those for a
// full mempool or a low fee.
func (k Kind) Everywhere() bool {
	// During a network partition, honest peers on different branches can disagree about these two.
	return k != MissingCoin && k != ImmatureCoin && slices.Contains(Kinds(), k)
}

// Condemns reports whether a body that breaks this rule makes the block id permanently invalid. It returns false if
// another body with the same id may still be valid. That is possible after decoding errors, which include a second
// coinbase, and if the merkle root is wrong or ambiguous. It is also possible if a transaction has no inputs: the
// supposed transaction may be two adjacent nodes of the valid body's merkle tree, which have 64 bytes together
// (CVE-2017-12842). Condemns also returns false for kinds defined in other packages.
func (k Kind) Condemns() bool {
	switch k {
	case Malformed, LooseCoinbase, BadRoot, Mutated, NoInputs:
		return false
	}
	return slices.Contains(Kinds(), k)
}

// RuleError says which consensus rule a transaction or block breaks, and how.
type RuleError struct {
	Kind   Kind
	Detail string // for example "pays 51, allowed 50"
}

// Error returns the kind and the detail.
func (e *RuleError) Error() string {
	if e.Detail == "" {
		return string(e.Kind)
	}
	return string(e.Kind) + ": " + e.Detail
}

// Is reports whether target is an error of the same kind without details, as returned by Kind.Err. errors.Is
// therefore matches errors by their kind.
func (e *RuleError) Is(target error) bool {
	t, ok := target.(*RuleError)
	return ok && t.Kind == e.Kind && t.Detail == ""
}

// Err returns an error of this kind without details, for use with errors.Is.
func (k Kind) Err() error { return &RuleError{Kind: k} }

// KindOf returns the kind of the RuleError that err wraps, or "" if there is none.
func KindOf(err error) Kind {
	if rule, ok := errors.AsType[*RuleError](err); ok {
		return rule.Kind
	}
	return ""
}

func broken(k Kind, format string, args ...any) *RuleError {
	return &RuleError{Kind: k, Detail: fmt.Sprintf(format, args...)}
}
