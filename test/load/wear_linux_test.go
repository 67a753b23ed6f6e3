package load_test

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"path/filepath"
	"sync"
	"syscall"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node/finality/validatorkey"
	"cairn/rpc"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

var (
	wearFlag = flag.Duration("wear", 0, "how long the writes of old nodes are measured; 0 skips that")
	joinFlag = flag.Int("join", 0, "measure a node that joins so many `BLOCKS`; 0 skips that")
)

// wearBlocks is the length of the chain that a node has received in its current run before its writes are measured.
const wearBlocks = 8_000

// compactionDelay is longer than a node waits before it starts a compaction that is due.
const compactionDelay = 12 * time.Second

// written returns how many bytes the process has caused to be written to disk, without the file system's journal.
func (p *peer) written() float64 { return testproc.ProcNumber(p.T, p.PID(), "io", "\nwrite_bytes:") }

func skipUnlessWear(t *testing.T) {
	if *wearFlag == 0 {
		t.Skip("takes some minutes: make wear")
	}
	t.Parallel()
}

func TestWearOfIdleMinerIsMeasured(t *testing.T) {
	skipUnlessWear(t)
	dir := t.TempDir()
	source, miner := newPeer(t, filepath.Join(dir, "source"), "dev"), newPeer(t, filepath.Join(dir, "miner"), "dev")
	bytes, blocks := measureWear(chain.Dev(), source, miner)
	fmt.Printf("an idle miner: %.1f kB for each of %.0f blocks, %.2f GB a day\n", bytes/blocks/1e3, blocks, bytes/blocks*blocksPerDay/1e9)
}

func TestWearOfValidatorsIsMeasured(t *testing.T) {
	skipUnlessWear(t)
	dir := t.TempDir()
	peers := []*peer{newPeer(t, filepath.Join(dir, "source"), "")}
	committee := &chain.Validators{Depth: 2, Epoch: 2000}
	for _, name := range []string{"ann", "ben", "cat", "dan"} {
		p := newPeer(t, filepath.Join(dir, name), "")
		key, err := validatorkey.Create(p.Dir)
		if err != nil {
			t.Fatal(err)
		}
		peers, committee.Members = append(peers, p), append(committee.Members, chain.Validator{Name: name, Key: key.Public()})
	}
	file := filepath.Join(dir, "club.json")
	params := writeNetwork(t, file, committee)
	for _, p := range peers {
		p.Network = "--network-file=" + file
	}
	bytes, blocks := measureWear(params, peers[0], peers[1:]...)
	if !isFinalAbove(peers[1], wearBlocks+int(blocks)/2) {
		t.Error("the validators have not made the new blocks final")
	}
	perSecond := bytes / wearFlag.Seconds()
	fmt.Printf("a validator: %.1f kB for each epoch of 2 s, %.0f GB a month\n", 2*perSecond/1e3, perSecond*30*24*3600/1e9)
}

func isFinalAbove(p *peer, height int) bool {
	return testproc.Ask[rpc.Status](p, "getstatus").Finality.Final.Height > uint64(height)
}

// writeNetwork writes the file of a network like dev, with validators.
func writeNetwork(t *testing.T, file string, v *chain.Validators) *chain.Params {
	t.Helper()
	dev := chain.Dev()
	p := chain.DevLike("club", chain.NewGenesis(dev.Genesis.Header.Time, dev.Easiest, v.Memo(), chain.PrefundedOutputs()))
	p.Validators = v
	chaintest.Mine(p, p.Genesis)
	if _, err := chain.NewParams(p); err != nil {
		t.Fatal(err)
	}
	text, err := json.Marshal(p)
	if err != nil {
		t.Fatal(err)
	}
	testfile.Write(t, file, string(text))
	return p
}

// measureWear lets nodes join an old chain, and the first of them mine. It returns how many bytes they then write on
// average, and how many blocks are mined meanwhile.
func measureWear(params *chain.Params, source *peer, peers ...*peer) (bytes, blocks float64) {
	source.importOldChain(params, wearBlocks, chaintest.Address(0))
	source.Start()
	miner := peers[0]
	miner.Flags = append(miner.Flags, "--threads", "1", "--hashrate", oldHashrate, "--mine-to", params.FormatAddress(chaintest.Address(0)))
	for i, p := range peers {
		for _, other := range append(peers[:i:i], source) {
			p.Flags = append(p.Flags, "--peer", other.Address())
		}
		p.Start()
		p.awaitHeight(wearBlocks)
	}
	testproc.Ask[any](miner, "setgenerate", true)
	miner.awaitHeight(wearBlocks + 5) // by then, the indexes of the received blocks are written
	totals := func() (bytes, blocks float64) {
		for _, p := range peers {
			bytes += p.written() / float64(len(peers))
		}
		return bytes, testproc.Ask[float64](miner, "getblockcount")
	}
	bytesBefore, blocksBefore := totals()
	time.Sleep(*wearFlag)
	bytes, blocks = totals()
	return bytes - bytesBefore, blocks - blocksBefore
}

// This test measures a node from its start until it has received a chain of empty blocks, and has finished its
// background work.
//
// Most of the peak memory is Badger's: two memory tables of 83 MB, and 80 to 170 MB of buffers for new tables.
func TestWearOfJoiningIsMeasured(t *testing.T) {
	if *joinFlag == 0 {
		t.Skip("takes some minutes: make wear")
	}
	source := newMinersNode(&growth{}, t, chaintest.Address(0), *joinFlag)
	joiner := newPeer(t, source.beside("joiner"), "regtest", "--peer", source.Address())
	joiner.Start()
	stopSampling := joiner.sampleMemory()
	joiner.awaitHeight(*joinFlag)
	joiner.awaitRest(compactionDelay)
	peak := stopSampling()
	written, cpu := joiner.written(), testproc.CPUTime(t, joiner.PID())
	joiner.Stop(syscall.SIGTERM)
	stored := sizeOfFiles(t, joiner.Dir)
	fmt.Printf("joining %d blocks: %.0f MB written ÷ %.0f MB stored = %.1f; at most %.0f MB of memory; %.1f s of CPU time\n",
		*joinFlag, written/1e6, stored/1e6, written/stored, peak/1e6, cpu.Seconds())
}

// sampleMemory samples the anonymous memory of the process, until stop returns the maximum in bytes. Linux records a
// peak only together with mapped files.
func (p *peer) sampleMemory() (stop func() float64) {
	ctx, cancel := context.WithCancel(p.T.Context())
	var peak float64
	var sampler sync.WaitGroup
	sampler.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
			peak = max(peak, p.memory("RssAnon"))
		}
	})
	p.T.Cleanup(sampler.Wait)
	return func() float64 {
		cancel()
		sampler.Wait()
		return peak
	}
}

// awaitRest waits until the node has used less than a twentieth of a core for some time.
func (p *peer) awaitRest(span time.Duration) {
	p.T.Helper()
	p.Process.Until(p.String()+" rests", func() bool {
		before := testproc.CPUTime(p.T, p.PID())
		time.Sleep(span)
		return testproc.CPUTime(p.T, p.PID())-before < span/20
	})
}
