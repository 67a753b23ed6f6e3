package rpc

import (
	"cairn/chain"
	"cairn/node/finality"
)

func controlMethods() []method {
	return []method{
		onChainWithSync("getstatus", "Returns an overview of the node's state.", getStatus),
		define("uptime", "Returns the seconds since the node started.", func(c *call) (int64, error) {
			return int64(c.Control.Uptime().Seconds()), nil
		}),
		define("getload", "Returns the load of the process, and the longest time that the node was busy with a single step.",
			func(c *call) (Load, error) {
				return c.Control.Load(), nil
			}),
		define("help", "Returns the list of methods, or the full description of one.", help,
			param{name: "command", kind: text, optional: true, doc: "name of the method", example: "getblock"}),
		define("stop", "Stops the node.", stop),
	}
}

// Status is the result of getstatus.
type Status struct {
	Network  string         `json:"network"`           // name of the network
	Version  string         `json:"version"`           // version of the program
	ID       string         `json:"peer_id"`           // this node's libp2p peer id
	Uptime   int64          `json:"uptime"`            // time since the node started, in seconds
	Height   uint64         `json:"height"`            // height of the tip
	Tip      chain.Hash     `json:"tip"`               // id of the tip
	Work     chain.Work     `json:"work"`              // total work of the best chain
	Time     uint32         `json:"time"`              // timestamp of the tip, seconds since 1970
	Bits     chain.Bits     `json:"bits"`              // the tip's target in compact form
	Headers  uint64         `json:"headers"`           // height of the known branch with the most work
	Syncing  bool           `json:"syncing"`           // whether the node knows a branch with more work than the best chain
	Sync     *Sync          `json:"sync,omitempty"`    // progress towards a heavier branch; absent if there is none
	Peers    int            `json:"peers"`             // number of connected peers
	Active   bool           `json:"network_active"`    // false after `cairn peers off`
	Listen   []string       `json:"listen"`            // multiaddrs at which peers can reach the node
	Pool     StatusPool     `json:"mempool"`           // size of the mempool
	Due      *Due           `json:"due,omitempty"`     // state of the write-back cache of the indexes
	Mining   MiningStatus   `json:"mining"`            // state of the node's own miner
	Stratum  *StratumStatus `json:"stratum,omitempty"` // state of the Stratum server, if it is on
	Reorgs   Reorgs         `json:"reorgs"`            // reorganisations since the start
	Warnings []string       `json:"warnings"`          // problems that the operator should know of
	Stall    *Stall         `json:"stall,omitempty"`   // main reason why the node makes no progress; absent if there is none

	// indexes, from 0, of the warnings that the stall repeats, or that are about the same peers
	CoveredWarnings []int `json:"covered_warnings,omitempty"`

	// while the switched-off network keeps the node from hearing its former peers, the height of its last block that
	// another node had; later blocks confirm nothing
	SharedHeight *uint64 `json:"shared_height,omitempty"`

	NodeFlags string `json:"node_flags,omitempty"` // flags that make a command on its computer select this node, after a space

	Finality *finality.Status `json:"finality,omitempty"` // state of the validators' votes; absent on a network without validators
	FinalityInfo
}

// StatusPool summarises the mempool.
type StatusPool struct {
	Count int `json:"count"` // number of transactions
	Bytes int `json:"bytes"` // their total size

	Changes uint64 `json:"changes,omitempty"` // rises whenever a transaction enters or leaves the mempool
}

// Due describes the write-back cache of the indexes: the blocks whose index entries are not yet on disk, and how
// often and how long the cache was written to disk since the node started.
type Due struct {
	Blocks   int     `json:"blocks"`   // number of blocks whose index entries are not yet on disk
	Bytes    int64   `json:"bytes"`    // approximate size in bytes of the index entries that are not yet on disk
	Flushes  uint64  `json:"flushes"`  // number of times that the cache was written to disk
	Failures uint64  `json:"failures"` // number of failed writes
	Seconds  float64 `json:"seconds"`  // total duration of the writes in seconds
}

func getStatus(c *call, v *view, sync syncState) (*Status, error) {
	s, local, pool := v.tip.State, c.Network.Local(), c.Node.PoolInfo()
	votes, final := c.finalityStatus(v)
	cause, shared, _ := Diagnose(c.Node, s.ID) // getstatus must also answer while the node is stopping
	warnings, covered := c.warningsBeside(cause)
	mining := c.miningStatus(s)
	return &Status{
		Network: c.Params.Name, Version: c.Control.Version(), ID: local.ID, Uptime: int64(c.Control.Uptime().Seconds()),
		Height: s.Height, Tip: s.ID, Work: s.Work, Time: s.Time, Bits: s.Bits,
		Headers: sync.headers, Syncing: sync.syncing, Sync: sync.progress,
		Peers: len(c.Network.Peers()), Active: local.Active, Listen: list(local.Listen),
		Pool: StatusPool{Count: pool.Count, Bytes: pool.Bytes, Changes: pool.Sequence}, Due: new(c.Control.FlushStats()),
		Mining: mining, Stratum: c.stratumStatus(s, mining.Pause), Reorgs: c.Control.Reorgs(),
		Warnings: warnings, CoveredWarnings: covered,
		Stall: c.selectThisNode(cause), SharedHeight: shared, NodeFlags: c.nodeFlags(), Finality: votes, FinalityInfo: final,
	}, nil
}

// Load is the result of getload.
type Load struct {
	Goroutines int     `json:"goroutines"` // number of goroutines
	Heap       uint64  `json:"heap"`       // size of Go's heap objects in bytes, including garbage
	LockWait   float64 `json:"lock_wait"`  // total time that goroutines have spent waiting for locks since the start, in seconds
	// duration in seconds of the event loop's longest step in the current and the previous minute; the node handles
	// nothing else during a step
	Longest float64 `json:"longest_step"`
}

func stop(c *call) (string, error) {
	c.Control.Stop()
	return "Cairn stopping", nil
}

func help(c *call) (string, error) {
	if c.args[0] == nil {
		return overview(), nil
	}
	m, ok := byName[arg[string](c, 0)]
	if !ok {
		name := arg[string](c, 0)
		return "", Errorf(Misc, "help: unknown command: %s%s", Clean(name), hint(name))
	}
	return m.help(), nil
}
