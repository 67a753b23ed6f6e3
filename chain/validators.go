package chain

import (
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Validators is the fixed committee that declares blocks final on a network. Package finality runs the votes.
type Validators struct {
	Depth   uint64      `json:"depth"`    // number of confirmations that a block needs before validators vote for it
	Epoch   Time        `json:"epoch_ms"` // length of an epoch in milliseconds
	Members []Validator `json:"members"`  // a validator's seat is its index
}

// Validator is a member of the committee.
type Validator struct {
	Name string    `json:"name"` // name of the validator
	Key  PublicKey `json:"key"`  // x-only public key
}

// Limits for the values in Validators.
const (
	MaxValidators      = 128
	MinEpoch      Time = 100
)

// memoPrefix begins the genesis memo of every network with validators. The number is the version of the protocol.
const memoPrefix = "finality/1 "

// Memo returns the memo that the network's genesis block must have. It makes the committee a part of the network's
// identity.
func (v *Validators) Memo() string {
	b := binary.LittleEndian.AppendUint64(nil, uint64(v.Epoch))
	b = binary.LittleEndian.AppendUint64(b, v.Depth)
	for _, m := range v.Members {
		b = AppendBytes(append(b, m.Key[:]...), []byte(m.Name))
	}
	sum := TaggedHash("cairn/committee", b)
	return memoPrefix + hex.EncodeToString(sum[:])
}

// Check returns an error if a network cannot have this committee.
func (v *Validators) Check() error {
	switch {
	case len(v.Members) < 1 || len(v.Members) > MaxValidators:
		return fmt.Errorf("there must be 1 to %d validators, not %d", MaxValidators, len(v.Members))
	case v.Depth < 1 || v.Depth > longest:
		return errors.New("the depth at which validators vote must be between 1 and 2³¹ blocks")
	case v.Epoch < MinEpoch || v.Epoch > longest:
		return fmt.Errorf("an epoch must last between %d and 2³¹ milliseconds", MinEpoch)
	}
	for i, m := range v.Members {
		if !validName(m.Name) {
			return fmt.Errorf("validator %q: a name must be 1 to %d lower-case letters, digits or dashes", m.Name, maxName)
		}
		if j := slices.IndexFunc(v.Members[:i], func(o Validator) bool { return o.Name == m.Name || o.Key == m.Key }); j >= 0 {
			return fmt.Errorf("validators %s and %s have the same name or key", v.Members[j].Name, m.Name)
		}
	}
	return nil
}

// checkValidators returns an error unless the genesis block was created for p.Validators.
func (p *Params) checkValidators() error {
	memo := string(p.Genesis.Coinbase.Memo)
	if p.Validators == nil {
		if strings.HasPrefix(memo, memoPrefix) {
			return errors.New("its genesis block was created for validators, but the list of validators is missing: use the original network file")
		}
		return nil
	}
	if err := p.Validators.Check(); err != nil {
		return err
	}
	if memo != p.Validators.Memo() {
		return errors.New("its genesis block was not created for these validators: use the original network file, " +
			"or create another network with `cairn finality network`")
	}
	return nil
}

// PublicKey is the x-only public key (BIP340) of a validator. Its text form is 64 hex digits.
type PublicKey [32]byte

// String returns the key in hex.
func (k PublicKey) String() string { return hex.EncodeToString(k[:]) }

// MarshalText returns the same text as String.
func (k PublicKey) MarshalText() ([]byte, error) { return []byte(k.String()), nil }

// UnmarshalText parses the text that MarshalText returns.
func (k *PublicKey) UnmarshalText(text []byte) error {
	raw, err := hex.DecodeString(string(text))
	if err != nil || len(raw) != len(k) {
		return fmt.Errorf("key %q is not 64 hex digits", text)
	}
	*k = PublicKey(raw)
	return nil
}
