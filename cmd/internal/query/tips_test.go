package query

import (
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/rpc"
)

func TestTipsHaveOneRowEachAt80Columns(t *testing.T) {
	tip := rpc.Tip{Height: 39, Hash: cmdtest.ID("b"), Branch: 2, Status: "valid-headers", Work: chain.NewWork(123_400)}
	const table = "HEIGHT  STATUS         BRANCH  WORK                   TIME UTC         BLOCK\n" +
		"39      valid-headers  2       123.4 thousand hashes  Jan  1 00:00:00  "
	for width, want := range map[int]string{0: table + tip.Hash.String() + "\n", 80: table + valuetext.Short(tip.Hash) + "\n"} {
		out := &terminal.OutputBuffer{Width: width}
		sayTips(out, []rpc.Tip{tip})
		if out.String() != want {
			t.Errorf("width %d:\n%swant:\n%s", width, out, want)
		}
	}
}
