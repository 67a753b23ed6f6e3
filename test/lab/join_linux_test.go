package lab_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"cairn/test/lab/labtest"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

// computers are computers on one switch. Each runs a node with the default ports.
type computers struct {
	t    *testing.T
	all  []*labtest.Host
	dir  string
	stop []func()
}

func newComputers(t *testing.T, subnet string, n int) *computers {
	t.Helper()
	needNamespaces(t)
	return &computers{t: t, dir: t.TempDir(), all: labtest.NewLAN(t, subnet, n), stop: make([]func(), n)}
}

// Campus addresses are not private, and all are in one range.
func TestClassInNetworkNamespacesStaysConnectedWithoutTeacher(t *testing.T) {
	c := newComputers(t, "100.64.0", 10)
	c.node(0, "--invite")
	code := c.code()
	for i := 1; i < len(c.stop); i++ {
		c.node(i, "--join", code)
	}
	for i := 1; i < len(c.stop); i++ {
		c.until("each student has the teacher and four others as peers", func() bool {
			return strings.Count(c.ask(i, "getpeerinfo"), `"subver"`) > 4
		})
	}
	c.stop[0]()
	c.stop[1]()
	c.node(1, "--join", code, "--mine")
	for i := 2; i < len(c.stop); i++ {
		c.until("each student receives new blocks", func() bool { return c.ask(i, "getblockhash", "2") != "" })
	}
}

// Some nodes join with a code, and the others through two host names, as in packaging/kubernetes.yaml. All must follow
// one chain. A named node then moves to another address, and the others must find it again.
func TestTenNodesInNetworkNamespacesJoinAndConverge(t *testing.T) {
	c := newComputers(t, labtest.PrivateSubnet, 10)
	names := c.writeNames()
	for _, h := range c.all {
		h.Replace("/etc/hosts", names)
	}

	c.node(0, "--mine", "--invite")
	code := c.code()
	for i := 1; i < 5; i++ {
		c.node(i, "--join", code)
	}
	named := []string{"--listen", "/ip4/0.0.0.0/tcp/29421", "--peer", "cairn-0.cairn:29421", "--peer", "cairn-1.cairn:29421"}
	for i := 5; i < 10; i++ {
		c.node(i, named...)
	}
	c.agree(3)

	c.stop[5]()
	c.all[5].Move(51)
	c.writeNames()
	// Without its address book, the node cannot dial the others back, so they must look up its name again.
	err := os.Remove(filepath.Join(c.home(5), "peers.json"))
	if err != nil {
		t.Fatal(err)
	}
	c.node(5, named...)
	for i := 6; i < 10; i++ {
		c.until("the moved node is found", func() bool {
			return strings.Contains(c.ask(i, "getpeerinfo"), "/ip4/"+c.all[5].Address()+"/tcp/29421/")
		})
	}
	c.agree(6)
}

// writeNames writes a hosts file that gives two computers the names that a StatefulSet would give them.
func (c *computers) writeNames() (file string) {
	c.t.Helper()
	file = filepath.Join(c.dir, "hosts")
	text := fmt.Sprintf("127.0.0.1 localhost\n%s cairn-0.cairn\n%s cairn-1.cairn\n", c.all[0].Address(), c.all[5].Address())
	testfile.Write(c.t, file, text)
	return file
}

// home returns a computer's home directory, which is also its data directory. Nodes that shared a home would take each
// other for those of one user, and keep apart.
func (c *computers) home(i int) string { return filepath.Join(c.dir, fmt.Sprint(i)) }

func (c *computers) node(i int, args ...string) {
	c.t.Helper()
	c.stop[i] = launch(c.t, c.all[i], c.home(i), c.home(i)+".log", append([]string{"node", "--data-dir", c.home(i)}, args...))
}

// code returns the code that the first node prints.
func (c *computers) code() (code string) {
	c.t.Helper()
	c.until("the first node prints a code", func() bool {
		text, err := os.ReadFile(c.home(0) + ".log")
		if found := regexp.MustCompile(`--join (\S+)`).FindSubmatch(text); err == nil && found != nil {
			code = string(found[1])
		}
		return code != ""
	})
	return code
}

// ask returns a node's answer to an RPC call, or an empty string.
func (c *computers) ask(i int, call ...string) string {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), 20*time.Second)
	defer cancel()
	answer, _ := output(ctx, c.t, c.all[i], c.home(i), append([]string{"rpc", "--data-dir", c.home(i)}, call...))
	return answer
}

// agree waits until all nodes have the same block at a height.
func (c *computers) agree(height int) {
	c.t.Helper()
	for i := range c.stop {
		c.until(fmt.Sprintf("node %d has the block at height %d", i, height), func() bool {
			block := c.ask(i, "getblockhash", fmt.Sprint(height))
			return block != "" && block == c.ask(0, "getblockhash", fmt.Sprint(height))
		})
	}
}

func (c *computers) until(what string, done func() bool) {
	c.t.Helper()
	testproc.Until(c.t, what, done)
}
