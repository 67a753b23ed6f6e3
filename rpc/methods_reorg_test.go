package rpc

import (
	"fmt"
	"testing"

	"cairn/chain"
	"cairn/node"
)

func TestCheckReorgDepthProtectsFinalAndPublicBlocks(t *testing.T) {
	v := &view{tip: node.Entry{State: chain.State{Height: 10}}, final: new(uint64(7))}
	if err := v.checkReorgDepth(chain.Dev(), 3); err != nil {
		t.Error(err)
	}
	contains(t, "the error", fmt.Sprint(v.checkReorgDepth(chain.Dev(), 4)), "block 7 is final", "at most 3")
	for _, p := range []*chain.Params{chain.Main(), chain.Test()} {
		contains(t, "the error", fmt.Sprint(v.checkReorgDepth(p, 1)), "on dev or regtest")
	}
}
