package conformance

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
)

// python returns an interpreter that can import python3-bitcoinlib. Debian installs it only for /usr/bin/python3.
func python(t *testing.T) string {
	t.Helper()
	for _, name := range []string{"python3", "/usr/bin/python3"} {
		if exec.Command(name, "-c", "import bitcoin.rpc").Run() == nil {
			return name
		}
	}
	t.Skip("not installed: apt-get install python3-bitcoinlib, or `make conformance`")
	return ""
}

// TestBitcoinlibCallsEveryMethod calls every method with Debian's python3-bitcoinlib. Most of its functions require
// Bitcoin's encodings, so the test calls most methods through its RawProxy.
func TestBitcoinlibCallsEveryMethod(t *testing.T) {
	program := python(t)
	s := newFixture(t)
	client, wait := s.talkTo(program, "bitcoinlib.py", fmt.Sprintf("http://%s:%s@%s", user, password, s.RPC))
	for _, try := range []struct {
		method string
		args   []any
		says   string
	}{
		{"Proxy.gettxout", []any{s.paid.ID().String(), 0}, `"value": 100000000`},
		{"getblock", []any{strings.Repeat("0", 64)}, "-5: Block not found"},
		{"getnewaddress", []any{}, "cairn wallet address"},
	} {
		a := s.put(client, try.method, try.args)
		if told := a.Error + string(a.Result); !strings.Contains(told, try.says) {
			t.Errorf("%s: %s does not hold %q", try.method, told, try.says)
		}
	}
	known, byName := s.talk(client, "bitcoinlib")
	wait()
	s.awaitExit()
	fmt.Printf("bitcoinlib: %d calls through functions of its own, through RawProxy: %s\n", known, strings.Join(byName, ", "))
}
