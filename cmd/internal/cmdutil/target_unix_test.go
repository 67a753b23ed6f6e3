//go:build unix

package cmdutil

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/target"
	"cairn/internal/datadir"
	"cairn/internal/dirlock"
	"cairn/test/testenv"
	"cairn/test/testfile"
)

// The table has a command line after each "$ ", and below it the node that the command selects. After adding a line,
// run the test with -update.
func TestConfigureSelectsTheNodesOfTheTable(t *testing.T) {
	path := target.AbsolutePath("testdata/targets.txt")
	lines := strings.Split(strings.TrimSpace(testfile.Text(t, path)), "\n")
	home := testenv.NewHome(t)
	t.Chdir(home)
	makeNodes(t)
	var got strings.Builder
	for _, line := range lines {
		if !strings.HasPrefix(line, "\t") {
			fmt.Fprintln(&got, line)
		}
		if line == "# From here on, two labs are running." {
			makeLab(t, filepath.Join(home, ".cairn", "lab"), 5000)
			makeLab(t, filepath.Join(home, "lab2"), 6000)
		}
		if typed, isCommand := strings.CutPrefix(line, "$ "); isCommand {
			t.Run(typed, func(t *testing.T) { got.WriteString(strings.ReplaceAll(describeTarget(t, typed), home, "~")) })
		}
	}
	testfile.Golden(t, path, got.String(), "if the change is intended, run the test with -update")
}

// makeNodes fills the current folder, which is the home directory.
func makeNodes(t *testing.T) {
	class := chain.DevLike("class", chain.Dev().Genesis)
	makeNode(t, ".cairn/dev", chain.Dev(), "127.0.0.1:1001", localnode.Start{})
	makeNode(t, ".cairn/regtest", chain.Regtest(), "", localnode.Start{})
	makeNode(t, ".cairn/nodes/ben", chain.Dev(), "127.0.0.1:1002", localnode.Start{Wallet: "savings.json"})
	makeNode(t, ".cairn/nodes/cat", chain.Regtest(), "", localnode.Start{RPCPort: 1003})
	makeNode(t, "ann", class, "127.0.0.1:1004", localnode.Start{})
	makeNode(t, "shop", chain.Dev(), "", localnode.Start{})
	testfile.Write(t, ".cairn/nodes/ben/savings.json", "")
	testfile.Write(t, "shop/cairn.toml", "rpc = \"1005\"\n")
	testfile.Write(t, "shop.toml", "data-dir = \"shop\"\n")
	testfile.Write(t, "regtest.toml", "network = \"regtest\"\n")
	testfile.Write(t, "class.json", testfile.Text(t, "ann", datadir.Network))
}

// makeNode creates a data directory. Its node announces addr, unless that is empty.
func makeNode(t *testing.T, dir string, p *chain.Params, addr string, last localnode.Start) {
	must(t, os.MkdirAll(dir, 0o700))
	must(t, localnode.RecordNetwork(dir, p))
	must(t, last.Write(dir))
	testfile.Write(t, filepath.Join(dir, datadir.HostKey), "")
	must(t, localnode.At(dir).Register())
	if addr != "" {
		testfile.Write(t, filepath.Join(dir, datadir.RPCAddr), addr)
	}
}

// makeLab creates a lab of two nodes, which this process runs.
func makeLab(t *testing.T, dir string, port int) {
	p := chain.DevLike("lab", chain.Dev().Genesis)
	var nodes []map[string]string
	for i, name := range []string{"node1", "node2"} {
		own, addr := filepath.Join(dir, name), fmt.Sprint("127.0.0.1:", port+i+1)
		must(t, os.MkdirAll(own, 0o700))
		must(t, localnode.RecordNetwork(own, p))
		testfile.Write(t, filepath.Join(own, datadir.RPCAddr), addr)
		testfile.Write(t, filepath.Join(own, datadir.Wallet), "")
		nodes = append(nodes, map[string]string{"name": name, "data_dir": own, "rpc": addr, "wallet": filepath.Join(own, datadir.Wallet)})
	}
	must(t, localnode.RecordNetwork(dir, p))
	state, err := json.Marshal(map[string]any{"dir": dir, "network_file": filepath.Join(dir, datadir.Network), "nodes": nodes})
	must(t, err)
	testfile.Write(t, filepath.Join(dir, "lab.json"), state)
	lock, err := dirlock.Acquire(dir)
	must(t, err)
	t.Cleanup(func() { _ = lock.Release() })
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// selectingTree returns commands with each combination of the flags that select a node.
func selectingTree() *cobra.Command {
	withPath := func(flag string, cmd *cobra.Command) *cobra.Command {
		PathVar(cmd.Flags(), new(string), flag, "")
		return cmd
	}
	node := withPath("wallet", Group("node", "", withPath("wallet", Group("start", ""))))
	node.Flags().String("rpc", "", "")
	root := NewRoot("")
	AddCommands(root, node, WithNodeFlags(Group("status", "")), WithNodeFlags(Group("watch", "")),
		withPath("wallet", WithNodeFlags(Group("send", ""))), Group("wallet", "", withPath("wallet", Group("address", ""))),
		Group("lab", "", withPath("dir", Group("up", "")), withPath("dir", Group("down", ""))))
	return root
}

// describeTarget configures a command line, which may begin with environment variables, and describes its node.
func describeTarget(t *testing.T, typed string) string {
	variables, args, _ := strings.Cut(typed, "cairn ")
	for variable := range strings.FieldsSeq(variables) {
		name, value, _ := strings.Cut(variable, "=")
		t.Setenv(name, value)
	}
	cmd, rest, err := selectingTree().Find(strings.Fields(args))
	must(t, err)
	must(t, cmd.ParseFlags(rest))
	var warnings strings.Builder
	cmd.SetErr(&warnings)
	if err := Configure(cmd); err != nil {
		return fmt.Sprintf("\trefused: %v\n", err)
	}
	env := NewEnv(cmd)
	if cmd.Name() == "watch" { // as if its node did not answer
		env.DefaultToLab()
	}
	rows := describeEnv(env)
	for line := range strings.Lines(warnings.String()) {
		rows = append(rows, strings.TrimSpace(line))
	}
	return "\t" + strings.Join(rows, "\n\t") + "\n"
}

func describeEnv(env *Env) []string {
	dir, err := env.Target().Dir()
	if err != nil {
		return []string{"no directory: " + err.Error()}
	}
	network := ""
	p, err := env.Target().Params()
	if err == nil {
		network = p.Name
	}
	n, _ := env.Target().Node()
	rows := []string{fmt.Sprintf("%s in %s on %s", n.Name, dir, orError(network, err))}
	if env.flags.Lookup("cookie") != nil {
		addr, auth, err := env.Target().Endpoint()
		login := strings.Trim(fmt.Sprint(auth), "{ }")
		rows = append(rows, "rpc "+orError(addr, err)+" with "+login, "if down: "+env.Target().UnreachableAdvice())
	}
	if env.flags.Lookup("wallet") != nil {
		rows = append(rows, "wallet "+orError(env.Target().WalletPath()))
	}
	var suggested []string
	for _, line := range []string{"cairn send", "cairn node", "cairn lab down"} {
		suggested = append(suggested, env.ToSameNode(line))
	}
	rows = append(rows, "suggests "+strings.Join(suggested, "; "))
	if other := env.InOtherTerminal("cairn send"); other != suggested[0] {
		rows = append(rows, "in another terminal "+other)
	}
	return rows
}

func orError(text string, err error) string {
	if err != nil {
		return "(" + err.Error() + ")"
	}
	return text
}
