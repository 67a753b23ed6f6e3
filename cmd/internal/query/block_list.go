package query

import (
	"fmt"
	"io"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/statustext"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/rpc"
)

// listedBlocks is the number of blocks that `cairn block` lists.
const listedBlocks = 10

// listedBlock is an element of the result of `cairn block` without an argument.
type listedBlock struct {
	rpc.Block

	miner string
}

// listBlocks shows the newest blocks of the best chain. It follows their parents, so that they form one chain even
// during a reorganisation.
func listBlocks(env *cmdutil.Env, node *rpc.Client, tip chain.Hash) error {
	var blocks []listedBlock
	for id := &tip; id != nil && len(blocks) < listedBlocks; {
		b, err := fetchListedBlock(env, node, *id)
		if err != nil {
			return err
		}
		blocks, id = append(blocks, b), b.Previous
	}
	return env.Show(blocks, func(out io.Writer) {
		sayBlocks(out, blocks)
		show := env.ToSameNode(fmt.Sprint("cairn block ", blocks[0].Height))
		terminal.WrapNote(out, "", fmt.Sprintf("`%s` shows one of them, and with --bytes its encoding.", show))
		statustext.PrintStall(env, node, out)
	})
}

func fetchListedBlock(env *cmdutil.Env, node *rpc.Client, id chain.Hash) (b listedBlock, err error) {
	b.Block, err = nodeclient.Call[rpc.Block](env.Context(), node, "getblock", id, 1)
	if err != nil || env.JSON {
		return b, err
	}
	var coinbase *rpc.Tx
	if len(b.IDs) > 0 {
		err = node.Call(env.Context(), "getrawtransaction", &coinbase, b.IDs[0], 1, id)
	}
	if nodeclient.IsRefusal(err) { // the row is still useful without a miner
		err = nil
	}
	b.miner = minerOf(b.Height, coinbase)
	return b, err
}

// sayBlocks prints a row for each block. If a terminal is too narrow for the rows, their times omit the year and zone.
func sayBlocks(out io.Writer, blocks []listedBlock) {
	l := blockList(blocks, valuetext.FormatTime)
	if !l.Fits(out) {
		l = blockList(blocks, func(unix uint32) string { return time.Unix(int64(unix), 0).Format(time.Stamp) })
	}
	l.Print(out)
}

func blockList(blocks []listedBlock, formatTime func(unix uint32) string) (l terminal.List) {
	l.Row("HEIGHT", "BLOCK", "PARENT", "PAYMENTS", "BYTES", "TIME", "MINER")
	for _, b := range blocks {
		parent := "none"
		if b.Previous != nil {
			parent = b.Previous.String()
		}
		l.Row(b.Height, b.Hash, parent, max(len(b.IDs)-1, 0), b.Size, formatTime(b.Time), b.miner)
	}
	return l
}
