package history

import (
	"encoding/hex"
	"encoding/json"
	"fmt"

	"cairn/chain"
)

// Version is the version of the file format. The first record of every history contains it.
const Version = 1

// Kind is the kind of a record.
type Kind string

// Kinds of records that a node writes. The comment on each kind lists the fields of Record that it sets.
const (
	Start Kind = "start" // the node has started; sets Node, Peer, Tip, Height, Waits and Network
	Block Kind = "block" // the node stored a complete block, on any branch; written once per block; sets ID, Prev and Raw
	Tip   Kind = "tip"   // the node's best chain changed; written after each commit that changes it; sets Undo and Apply
	Heard Kind = "heard" // a block was announced to the node for the first time; sets ID and From
	Pool  Kind = "pool"  // a payment entered or left the mempool; sets ID, Why, By, Block and Raw
	Ack   Kind = "ack"   // the node accepted a payment from its own user; written before the user receives the answer; sets ID
	Peer  Kind = "peer"  // a peer connected, disconnected or was banned; sets Who and Is, and for a ban also Why and Lasts
	// how many gossip messages the node processed and dropped in the last second, on links that lose messages; sets Got
	// and Dropped
	Link  Kind = "link"
	Clock Kind = "clock" // the node's clock was set, or a warning about the clock began or ended; sets Offset and Warned
	Rate  Kind = "rate"  // the hash rate of the miner was set; sets Hashes
	Turn  Kind = "turn"  // the node's behaviour changed; sets Why to the new behaviour
	Order Kind = "order" // the user overrode the node's choice between branches; sets Why and ID
	Stop  Kind = "stop"  // the node shut down cleanly

	// Deviated means that a Byzantine node misbehaved. Why describes the misbehaviour; a node records each kind at
	// most once between two Turn records. Height is the false height that the node claimed, if any.
	Deviated Kind = "deviated"
	// Attack means that the attack of a double-spending node has reached the stage in Why, or that the node has heard of
	// the purchase. ID is the refund. By is the purchase, if the node knows it.
	Attack Kind = "attack"
)

// Kinds of records that a node writes if the network has validators. After each start, it records their state again.
const (
	Final     Kind = "final"     // a block became final on the node; sets ID and Height
	Stall     Kind = "stall"     // finality stalled for the reason in Why or, if Why is "", advances again
	Conflict  Kind = "conflict"  // the node learnt of a final block that conflicts with its own; sets ID and Height
	Convicted Kind = "convicted" // the node has evidence against the validator with the name in Who; sets Why
)

// Finality returns the record for the fields of a netsync.FinalityChanged.
func Finality(kind string, block chain.Hash, height uint64, validator, why string) *Record {
	r := &Record{Kind: Kind(kind), Height: height, Who: validator, Why: why}
	if block != (chain.Hash{}) {
		r.ID = &block
	}
	return r
}

// Kinds of records that a lab writes. The lab also writes a Link record for each slowed link. This record sets From,
// To and, in Took, the travel time of the last message.
const (
	Lab  Kind = "lab"  // the run has started; sets Seed, Scenario, Network, Nodes and Links
	Zero Kind = "zero" // the scenario has started: all nodes are connected and can make payments
	Do   Kind = "do"   // an event took effect; sets Text to the event, in the syntax of scenario files
	Pay  Kind = "pay"  // a payment was submitted to a node, or could not be funded; sets Text, Name, From, To, Via, ID, Took, Why and Probe
	End  Kind = "end"  // the run has ended, and the nodes are about to be stopped
)

// Values of Why in records of kind Order.
const (
	Invalidate = "invalidate" // the user declared the block invalid, and thereby also its descendants
	Reconsider = "reconsider" // the user declared the block and its descendants valid again
	Prefer     = "prefer"     // the user chose the branch that contains the block over other branches with equal work
)

// Values of Why in records of kind Attack.
const (
	Secret    = "secret"    // the node mines a secret branch with the refund
	Published = "published" // the node has published that branch
	Abandoned = "abandoned" // the node has given it up
)

// Values of Is in records of kind Peer.
const (
	Joined = "joined"
	Left   = "left"
	Banned = "banned"
)

// Record is one line of a history. Its Kind determines which other fields are set.
type Record struct {
	Kind Kind  `json:"k"`
	Time int64 `json:"t"`

	Version int             `json:"v,omitempty"`
	Node    string          `json:"node,omitempty"`
	Peer    string          `json:"peer,omitempty"`
	Tip     *chain.Hash     `json:"tip,omitempty"`
	Height  uint64          `json:"height,omitempty"`
	Waits   []chain.Hash    `json:"waits,omitempty"`
	Network json.RawMessage `json:"network,omitempty"`
	// whether the simulator wrote the history, so that its blocks have no proof of work; set beside Network
	Simulated bool `json:"simulated,omitempty"`

	ID    *chain.Hash  `json:"id,omitempty"`
	Prev  *chain.Hash  `json:"prev,omitempty"`
	Raw   Hex          `json:"raw,omitempty"`
	Undo  []chain.Hash `json:"undo,omitempty"`  // ids of the disconnected blocks, newest first
	Apply []chain.Hash `json:"apply,omitempty"` // ids of the connected blocks, oldest first
	Why   string       `json:"why,omitempty"`
	By    *chain.Hash  `json:"by,omitempty"`
	Block *chain.Hash  `json:"block,omitempty"`

	Who     string `json:"who,omitempty"`
	Is      string `json:"is,omitempty"`
	From    string `json:"from,omitempty"`
	Got     int64  `json:"got,omitempty"`
	Dropped int64  `json:"dropped,omitempty"`
	// offset of the node's clock from the machine's clock, in ms; positive if the node's clock is ahead
	Offset int64 `json:"offset,omitempty"`
	Lasts  int64 `json:"lasts,omitempty"` // duration of a ban in ms
	Warned bool  `json:"warned,omitempty"`
	Hashes int64 `json:"hashes,omitempty"` // hash rate in hashes per second

	Seed     uint64        `json:"seed,omitempty"`
	Scenario string        `json:"scenario,omitempty"`
	Nodes    []Participant `json:"nodes,omitempty"`
	// pairs of linked nodes, as indexes in Nodes; empty if every node is linked to all others
	Links [][2]int `json:"links,omitempty"`
	Text  string   `json:"text,omitempty"`
	// whether the user caused the event while a scenario was running; false for events of the scenario
	Hand  bool   `json:"hand,omitempty"`
	Name  string `json:"name,omitempty"`
	To    string `json:"to,omitempty"`
	Via   string `json:"via,omitempty"`
	Took  int64  `json:"took,omitempty"`  // time until the node answered the payment, in ms
	Probe bool   `json:"probe,omitempty"` // whether the lab itself made the payment, to measure availability
}

// Params parses the field Network. The result for a simulated network accepts any proof of work.
func (r *Record) Params() (*chain.Params, error) {
	if !r.Simulated {
		return chain.ParseParams(r.Network)
	}
	p := &chain.Params{Proof: func(chain.Header) bool { return true }}
	if err := json.Unmarshal(r.Network, p); err != nil {
		return nil, fmt.Errorf("the simulated network: %w", err)
	}
	return chain.NewParams(p)
}

// Entry is a record in memory, with the time at which it was written. Entries that differ only in this time can share
// one Record, whose own Time is then not set.
type Entry struct {
	Time int64
	*Record
}

// Participant describes a node in the first record of a lab's history.
type Participant struct {
	Name    string `json:"name"`
	Address string `json:"address"` // wallet address that receives the node's mining rewards
	Peer    string `json:"peer,omitempty"`
	Power   int64  `json:"power"`
}

// Hex is a byte slice that is encoded as hexadecimal text, for example in JSON.
type Hex []byte

// MarshalText encodes h in hexadecimal.
func (h Hex) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, h), nil }

// UnmarshalText decodes hexadecimal digits.
func (h *Hex) UnmarshalText(text []byte) error {
	raw, err := hex.AppendDecode(nil, text)
	*h = raw
	return err
}
