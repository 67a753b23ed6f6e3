package query

import (
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
)

func TestTipsKeepWholeIDsAtEachWidth(t *testing.T) {
	tip := rpc.Tip{Height: 39, Hash: cmdtest.ID("b"), Branch: 2, Status: "valid-headers"}
	wide := "HEIGHT  STATUS         BRANCH  WORK  TIME                     BLOCK\n" +
		"39      valid-headers  2       0x0   1970-01-01 00:00:00 UTC  " + tip.Hash.String() + "\n"
	narrow := "valid-headers  height 39, branch 2, work 0x0, 1970-01-01 00:00:00 UTC\n" +
		"               " + tip.Hash.String() + "\n"
	for width, want := range map[int]string{0: wide, 80: narrow, 125: narrow, 126: wide} {
		out := &cmdutil.OutputBuffer{Width: width}
		sayTips(out, []rpc.Tip{tip})
		if out.String() != want {
			t.Errorf("width %d:\n%swant:\n%s", width, out, want)
		}
	}
}
