package rpc

import (
	"runtime"

	"cairn/chain"
)

// stateMethods returns methods that the node supports only for clients of Bitcoin Core. On this node, their results
// are constant or easy to derive from other values.
func stateMethods() []method {
	return []method{
		onChainWithSync("getchainstates", "Returns the state of the chain. There is always exactly one.", getChainStates),
		onChain("getdeploymentinfo", "Returns the changes of consensus rules in progress at a block. There are none: "+
			"the rules of a network never change.", getDeploymentInfo,
			param{name: "blockhash", kind: id, optional: true, doc: "id of the block; default: the tip"}),
	}
}

// processMethods returns the methods that describe the running process.
func processMethods() []method {
	return []method{
		define("getmemoryinfo", "Returns the memory use of the process. None of the memory is locked, because the node holds no keys.",
			getMemoryInfo,
			param{name: "mode", kind: text, optional: true, doc: "stats; default stats", example: "stats"}),
		define("getzmqnotifications", "Returns an empty list: the node has no ZeroMQ sockets, but an event stream at /events.",
			func(*call) ([]ZMQ, error) {
				return []ZMQ{}, nil
			}),
	}
}

// ChainStates is the result of getchainstates.
type ChainStates struct {
	Headers uint64       `json:"headers"`     // height of the known branch with the most work
	States  []ChainState `json:"chainstates"` // one element, for the best chain
}

// ChainState describes the best chain. It is the only element of ChainStates.
type ChainState struct {
	Blocks     uint64     `json:"blocks"`                // height of the tip
	Best       chain.Hash `json:"bestblockhash"`         // id of the tip
	Difficulty float64    `json:"difficulty"`            // relative to Bitcoin's minimum difficulty
	Progress   float64    `json:"verificationprogress"`  // progress of the sync, from 0 to 1
	DBCache    int64      `json:"coins_db_cache_bytes"`  // always 0: the size of this cache is not measured separately
	TipCache   int64      `json:"coins_tip_cache_bytes"` // approximate size in bytes of the index entries that are not yet on disk
	Validated  bool       `json:"validated"`             // always true: the node never starts from a snapshot of the UTXO set
}

func getChainStates(c *call, v *view, sync syncState) (*ChainStates, error) {
	tip := v.tip.State
	s := ChainState{
		Blocks: tip.Height, Best: tip.ID, Difficulty: Difficulty(tip.Bits),
		Progress: sync.fraction, Validated: true, TipCache: c.Control.FlushStats().Bytes,
	}
	return &ChainStates{Headers: sync.headers, States: []ChainState{s}}, nil
}

// Deployments is the result of getdeploymentinfo.
type Deployments struct {
	Hash        chain.Hash            `json:"hash"`        // id of the block
	Height      uint64                `json:"height"`      // height of the block
	Deployments map[string]Deployment `json:"deployments"` // always empty: the consensus rules of a network never change
}

// Deployment describes a change to the consensus rules, as in Bitcoin Core. Results never contain one.
type Deployment struct {
	Type   string `json:"type"`   // in Bitcoin Core, how a soft fork is activated
	Active bool   `json:"active"` // in Bitcoin Core, whether its rules apply
}

func getDeploymentInfo(c *call, v *view) (*Deployments, error) {
	at, err := v.blockEntryByID(argOr(c, 0, v.tip.State.ID))
	return &Deployments{Hash: at.State.ID, Height: at.State.Height, Deployments: map[string]Deployment{}}, err
}

// MemoryInfo is the result of getmemoryinfo.
type MemoryInfo struct {
	Locked LockedMemory `json:"locked"` // Bitcoin Core's locked memory; Cairn locks none
	Heap   HeapMemory   `json:"heap"`   // size of Go's heap
}

// LockedMemory contains only zeros, because the node does not lock memory.
type LockedMemory struct {
	Used       uint64 `json:"used"`        // always 0
	Free       uint64 `json:"free"`        // always 0
	Total      uint64 `json:"total"`       // always 0
	Locked     uint64 `json:"locked"`      // always 0
	ChunksUsed uint64 `json:"chunks_used"` // always 0
	ChunksFree uint64 `json:"chunks_free"` // always 0
}

// HeapMemory describes Go's heap, in bytes.
type HeapMemory struct {
	Used  uint64 `json:"used"`  // size of all heap objects, including garbage
	Total uint64 `json:"total"` // memory that Go has obtained from the operating system for the heap
}

func getMemoryInfo(c *call) (*MemoryInfo, error) {
	if mode := argOr(c, 0, "stats"); mode != "stats" {
		return nil, Errorf(InvalidParameter, "unknown mode %s", Clean(mode))
	}
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return &MemoryInfo{Heap: HeapMemory{Used: m.HeapAlloc, Total: m.HeapSys}}, nil
}

// ZMQ is the element type of the result of getzmqnotifications, which is always an empty list.
type ZMQ struct {
	Type    string `json:"type"`    // in Bitcoin Core, the kind of notification; Cairn has /events instead
	Address string `json:"address"` // in Bitcoin Core, the address of the publisher
	Most    int    `json:"hwm"`     // in Bitcoin Core, the limit of queued messages
}
