package byzantine

import (
	"encoding/hex"
	"errors"

	"cairn/chain"
	"cairn/chain/schnorr"
	"cairn/lab/scenario"
	"cairn/node"
)

// Role consists of a behaviour, and the coins and the victim that it needs.
type Role struct {
	scenario.Conduct
	Purse  Purse
	Victim Victim // node that the behaviour targets; the zero value if there is none
}

// Purse contains the coins that a Byzantine node can spend.
type Purse struct {
	Key    schnorr.PrivateKey
	Wallet map[chain.Address]schnorr.PrivateKey // keys of the node's wallet, if that contains the purse
	Coins  []chain.Coin                         // coins that belong to any of these keys
}

// keyOf returns the key of an address, and reports whether the purse has it.
func (p *Purse) keyOf(owner chain.Address) (schnorr.PrivateKey, bool) {
	if key, found := p.Wallet[owner]; found {
		return key, true
	}
	return p.Key, p.Key.Public() == owner
}

// Victim is the node that a behaviour targets.
type Victim struct {
	Peer node.Peer
	Owns []chain.Address // addresses of the victim's wallet and purse
}

// Order describes a Role in a line of JSON. A lab sends it to a real node.
type Order struct {
	scenario.Conduct
	Key    string       `json:"key"`              // private key of the node's purse, in hex
	Wallet []string     `json:"wallet,omitempty"` // private keys of the node's wallet, if that contains the purse
	Coins  []chain.Coin `json:"coins"`            // coins that the node can spend
	Victim string       `json:"victim,omitempty"` // peer ID of the victim
	Owns   []string     `json:"owns,omitempty"`   // addresses of the victim's wallet and purse
}

// Part converts the order to a Role. parsePeer parses the victim's peer ID, whose format depends on the caller.
func (o *Order) Part(p *chain.Params, parsePeer func(string) (node.Peer, error)) (part Role, err error) {
	part.Conduct = o.Conduct
	if part.Purse, err = o.openPurse(); err != nil || o.Victim == "" {
		return part, err
	}
	if part.Victim.Peer, err = parsePeer(o.Victim); err != nil {
		return part, err
	}
	for _, text := range o.Owns {
		address, err := p.ParseAddress(text)
		if err != nil {
			return part, err
		}
		part.Victim.Owns = append(part.Victim.Owns, address)
	}
	return part, nil
}

func (o *Order) openPurse() (own Purse, err error) {
	own = Purse{Wallet: map[chain.Address]schnorr.PrivateKey{}, Coins: o.Coins}
	for _, text := range o.Wallet {
		key, err := parseKey(text)
		if err != nil {
			return own, err
		}
		own.Wallet[key.Public()] = key
	}
	own.Key, err = parseKey(o.Key)
	return own, err
}

func parseKey(text string) (key schnorr.PrivateKey, err error) {
	raw, err := hex.DecodeString(text)
	if err != nil || len(raw) != 32 {
		return key, errors.New("a private key must have 64 hex digits")
	}
	return schnorr.NewPrivateKey([32]byte(raw))
}
