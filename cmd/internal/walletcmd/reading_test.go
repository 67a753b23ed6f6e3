package walletcmd

import (
	"bytes"
	"os"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/internal/testenv"
)

// setValid makes the node accept or refuse a block. It may be called on any goroutine.
func (n *network) setValid(b *chain.Block, isValid bool) {
	method := "invalidateblock"
	if isValid {
		method = "reconsiderblock"
	}
	if err := n.node.Call(n.Context(), method, nil, b.ID()); err != nil {
		n.Error(err)
	}
}

// balanceDuring returns the balance if a change precedes the given request of the command, counted from 0. It also
// reports whether the command has made that many requests.
func (n *network) balanceDuring(request int, change func()) (b balance, happened bool) {
	n.Helper()
	made := 0
	n.proxy.with(func() {
		n.proxy.before = func([]byte) {
			if made == request {
				change()
			}
			made++
		}
	})
	b = result[balance](n, "wallet", "balance")
	n.proxy.with(func() { n.proxy.before, happened = nil, made > request })
	return b, happened
}

// The node switches to a shorter branch, as it does if that becomes final, before each request of the command in turn.
func TestBalanceIsThatOfOneChain(t *testing.T) {
	testenv.SkipIfShort(t)
	for name, prepare := range map[string]func(n *network, onLong func()){
		"no cache":                    func(n *network, onLong func()) { onLong(); n.must(os.Remove(n.openWallet().CachePath())) },
		"a cache of the long branch":  func(n *network, onLong func()) { onLong(); n.use("wallet", "balance") },
		"a cache of the short branch": func(n *network, onLong func()) { n.use("wallet", "balance"); onLong() },
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t)
			first, second := n.address(), n.address("--new")
			long := n.mine(first)
			n.mine(first)
			n.mine(first)
			onLong := result[balance](n, "wallet", "balance")
			n.setValid(long, false)
			n.mine(second)
			onShort := result[balance](n, "wallet", "balance")
			for request := 0; ; request++ {
				prepare(n, func() { n.setValid(long, true) })
				got, happened := n.balanceDuring(request, func() { n.setValid(long, false) })
				if !happened {
					break
				}
				if got != onLong && got != onShort {
					t.Errorf("with a switch before request %d: %+v, want %+v or %+v", request, got, onLong, onShort)
				}
				if next := result[balance](n, "wallet", "balance"); next != onShort {
					t.Errorf("after a switch before request %d: %+v, want %+v", request, next, onShort)
				}
			}
		})
	}
}

// The node has lost a block that the cache knows. It regains the block during a command, and then loses it for good.
func TestCacheForgetsBlockThatReturnedDuringReading(t *testing.T) {
	testenv.SkipIfShort(t)
	n := newNetwork(t)
	n.mine(n.address())
	want := result[balance](n, "wallet", "balance")
	last := n.mine(n.address())
	for request := 0; ; request++ {
		n.setValid(last, true)
		n.use("wallet", "balance")
		n.setValid(last, false)
		if _, happened := n.balanceDuring(request, func() { n.setValid(last, true) }); !happened {
			break
		}
		n.setValid(last, false)
		if got := result[balance](n, "wallet", "balance"); got != want {
			t.Errorf("after a return before request %d: %+v, want %+v", request, got, want)
		}
	}
}

// The node loses its tip during every reading.
func TestBalanceWarnsIfNodeKeepsSwitching(t *testing.T) {
	testenv.SkipIfShort(t)
	n := newNetwork(t)
	var blocks []*chain.Block
	for range 10 {
		blocks = append(blocks, n.mine(n.address()))
	}
	n.proxy.with(func() {
		n.proxy.before = func(request []byte) {
			if last := len(blocks) - 1; last >= 0 && bytes.Contains(request, []byte("getheldtransactions")) {
				n.setValid(blocks[last], false)
				blocks = blocks[:last]
			}
		}
	})
	n.use("wallet", "balance", "--json").Expect(t, cmdutil.ExitOK, `"incomplete": "the node keeps switching to other branches"`)
}
