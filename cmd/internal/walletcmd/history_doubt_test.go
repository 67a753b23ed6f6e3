package walletcmd

import (
	"strings"
	"testing"
)

func TestSayHistoryPutsADoubtBelowItsEntry(t *testing.T) {
	const doubt = "ben lacks it in its chain"
	var out strings.Builder
	sayHistory(&out, []*historyEntry{{Memo: "newest"}, {Memo: "doubted", Doubt: doubt}, {Memo: "oldest", Doubt: doubt}})
	if text := out.String(); !strings.Contains(text, "memo doubted\n  "+doubt) || strings.Count(text, doubt) != 1 {
		t.Error(text)
	}
}
