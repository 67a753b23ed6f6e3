package byzantine

import (
	"encoding/hex"
	"errors"
	"slices"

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
	Key   schnorr.PrivateKey
	Coins []chain.Coin // coins from the genesis block that belong to Key
}

// Victim is the node that a behaviour targets.
type Victim struct {
	Peer node.Peer
	Owns []chain.Address // addresses of the victim's wallet and purse
}

// Order describes a Role in a line of JSON. A lab sends it to a real node.
type Order struct {
	scenario.Conduct
	Key    string   `json:"key"`              // private key of the node's purse, in hex
	Coins  []uint32 `json:"coins"`            // coins of the purse that the node can spend, as output indexes in the genesis block
	Victim string   `json:"victim,omitempty"` // peer ID of the victim
	Owns   []string `json:"owns,omitempty"`   // addresses of the victim's wallet and purse
}

// Part converts the order to a Role. parsePeer parses the victim's peer ID, whose format depends on the caller.
func (o *Order) Part(p *chain.Params, parsePeer func(string) (node.Peer, error)) (part Role, err error) {
	part.Conduct = o.Conduct
	if part.Purse, err = openPurse(p, o.Key, o.Coins); err != nil || o.Victim == "" {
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

// openPurse returns a purse with a private key in hex, and with the genesis coins that have the given output indexes.
func openPurse(p *chain.Params, key string, coins []uint32) (Purse, error) {
	raw, err := hex.DecodeString(key)
	if err != nil || len(raw) != 32 {
		return Purse{}, errors.New("the purse's key must have 64 hex digits")
	}
	own := Purse{}
	if own.Key, err = schnorr.NewPrivateKey([32]byte(raw)); err != nil {
		return own, err
	}
	for _, c := range p.GenesisCoins().Created {
		if slices.Contains(coins, c.OutPoint.Index) {
			own.Coins = append(own.Coins, c)
		}
	}
	return own, nil
}
