package load_test

import (
	"cmp"
	"os"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/store"
	"cairn/test/testproc"
)

// writeChain writes an archive of blocks. plan returns the plan of the child of a block.
func writeChain(t testing.TB, file string, p *chain.Params, blocks int, plan func(parent chain.State) chaintest.Plan) {
	t.Helper()
	out, err := os.Create(file)
	if err != nil {
		t.Fatal(err)
	}
	header := store.ArchiveHeader{Network: p.Name, Genesis: p.GenesisID(), Blocks: uint64(blocks)}
	err = store.WriteArchive(out, header, func(yield func(store.Raw, error) bool) {
		for tip := p.GenesisState(); tip.Height < header.Blocks; {
			b := chaintest.Block(p, tip, plan(tip))
			tip = chaintest.After(p, tip, b)
			if !yield(store.Raw{Bytes: b.Bytes()}, nil) {
				return
			}
		}
	})
	if err = cmp.Or(err, out.Close()); err != nil {
		t.Fatal(err)
	}
}

// oldHashrate is the hash rate that continues a chain from importOldChain with a block every 2 s.
const oldHashrate = "4k"

// importOldChain gives a stopped node a chain with the rules of dev that ends at the present time. To make the chain
// cheap to mine, its timestamps first lower the difficulty to the minimum, and raise it to oldHashrate near the end.
func (p *peer) importOldChain(params *chain.Params, blocks int, miner chain.Address) {
	p.T.Helper()
	const (
		easing  = 25      // late blocks, each of which halves the difficulty
		rising  = 12 * 30 // simultaneous blocks; thirty of them double the difficulty
		settled = 150     // punctual blocks, from which nodes estimate the hash rate
	)
	file := p.Dir + ".cairn"
	writeChain(p.T, file, params, blocks, func(parent chain.State) chaintest.Plan {
		plan := chaintest.Plan{Pay: miner}
		switch left := int64(blocks) - int64(parent.Height); {
		case parent.Height < easing:
			plan.Gap = params.Spacing + params.HalfLife
		case parent.Height == easing: // a pause, so that the last block has the present time
			plan.Gap = time.Now().Unix() - int64(parent.Time) - (left-1-rising)*params.Spacing
		case left > settled && left <= settled+rising:
			plan.Gap = -1
		}
		return plan
	})
	p.Run("db", "import", file)
}

// awaitHeight waits until the node's chain has a height. Unlike testproc.Until, it waits as long as the chain grows.
func (p *peer) awaitHeight(height int) {
	p.T.Helper()
	for now := 0; now < height; {
		before := now
		p.Process.Until(p.String()+" has more blocks", func() bool {
			time.Sleep(100 * time.Millisecond) // frequent calls would add to the node's CPU time
			now = testproc.Ask[int](p, "getblockcount")
			return now > before
		})
	}
}
