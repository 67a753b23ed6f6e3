//go:build unix

package cli_test

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"regexp"
	"strings"
	"testing"
)

// stratumAddr matches the Stratum address that a node prints.
var stratumAddr = regexp.MustCompile(`stratum\+tcp://(127\.0\.0\.1:\d+)`)

// minersSeen is the part of status --json about miners.
type minersSeen struct {
	Stratum struct {
		Listen      string
		Connections int
		Workers     []struct {
			Name, Pay   string
			Connections int
		}
	}
}

// A miner connects to the printed address, mines for the address that it logs in with, and is
// disconnected when the node stops.
func TestStratumAcceptsMiners(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	p := u.background("node", "--network", "regtest", "--listen", "/ip4/127.0.0.1/tcp/0", "--rpc", "127.0.0.1:0", "--stratum", "0")
	u.until("the node opens its stratumAddr", func() bool { return stratumAddr.MatchString(p.Log.String()) })
	conn, err := net.Dial("tcp", stratumAddr.FindStringSubmatch(p.Log.String())[1])
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	fmt.Fprintln(conn, `{"id": 1, "method": "mining.subscribe", "params": ["cpuminer/2.5.1"]}`)
	fmt.Fprintln(conn, `{"id": 2, "method": "mining.authorize", "params": ["rig", ""]}`)
	lines := bufio.NewScanner(conn)
	for _, want := range []string{
		`{"id":1,"result":[[["mining.set_difficulty",`, `{"id":2,"result":true,"error":null}`,
		`"mining.set_difficulty","params":[0.0009765625]`, `"mining.notify"`,
	} {
		if !lines.Scan() || !strings.Contains(lines.Text(), want) {
			t.Fatalf("the node says %q, %v; want %q", lines.Text(), lines.Err(), want)
		}
	}
	rpc := regexp.MustCompile(`rpc +(\S+)`).FindStringSubmatch(p.Log.String())[1]
	seen := ask[minersSeen](u, "status", "--network", "regtest", "--rpc", rpc)
	if s := seen.Stratum; s.Connections != 1 || s.Listen != conn.RemoteAddr().String() || len(s.Workers) != 1 ||
		s.Workers[0].Name != "rig" || s.Workers[0].Connections != 1 || !strings.HasPrefix(s.Workers[0].Pay, "rcrn1") {
		t.Errorf("status of the miner: %+v", s)
	}
	p.Signal(os.Interrupt)
	for lines.Scan() {
	}
	expectExit(t, p, 0)
}

// If the node accepts miners on all interfaces, it still prints an address to which miners can connect.
func TestStratumOnAllInterfacesPrintsUsableAddress(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	p := u.background("node", "--network", "regtest", "--listen", "/ip4/127.0.0.1/tcp/0", "--rpc", "127.0.0.1:0", "--stratum", "0.0.0.0:0")
	p.AwaitOutput("stratum+tcp://")
	if log := p.Log.String(); !regexp.MustCompile(`stratum\+tcp://(127\.0\.0\.1|\[::1\]):\d+`).MatchString(log) {
		t.Errorf("miners cannot connect to this address:\n%s", log)
	}
}

func TestStratumRejectsUnusableAddress(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	r := u.try("node", "--network", "regtest", "--listen", "/ip4/127.0.0.1/tcp/0", "--rpc", "127.0.0.1:0", "--stratum", "nonsense")
	expectError(t, r, 1, "HOST:PORT")
}
