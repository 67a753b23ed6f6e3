package main

import (
	"fmt"
	"net"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/configfile"
	"cairn/cmd/internal/target"
	"cairn/internal/datadir"
	"cairn/test/testenv"
	"cairn/test/testfile"
)

func TestConfigSourcesApplyInOrderOfPrecedence(t *testing.T) {
	const both = "nodes = \"2\"\n[wait]\nnodes = \"3\"\n"
	for _, c := range []struct {
		name, file, env, own, typed, want string
		from                              target.Source
	}{
		{"nobody", "", "", "", "", "all", cmdutil.FromDefault},
		{"the file", "nodes = \"2\"\n", "", "", "", "2", cmdutil.FromFile},
		{"a number in the file", "nodes = 2\n", "", "", "", "2", cmdutil.FromFile},
		{"the command's part of the file", both, "", "", "", "3", cmdutil.FromFile},
		{"another command's part", "[send]\nnodes = \"5\"\n", "", "", "", "all", cmdutil.FromDefault},
		{"the environment", both, "4", "", "", "4", cmdutil.FromEnvironment},
		{"the command's variable", both, "4", "5", "", "5", cmdutil.FromEnvironment},
		{"the command line", both, "4", "5", "6", "6", cmdutil.FromCommandLine},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			testfile.Write(t, filepath.Join(dir, datadir.Config), c.file)
			t.Setenv("CAIRN_NODES", c.env)
			t.Setenv("CAIRN_WAIT_NODES", c.own)
			args := []string{"wait", "--data-dir", dir}
			if c.typed != "" {
				args = append(args, "--nodes", c.typed)
			}
			cmd, err := cmdtest.Configure(t, args...)
			if err != nil {
				t.Fatal(err)
			}
			if got, from := cmd.Flag("nodes").Value.String(), cmdutil.NewEnv(cmd).Origin("nodes"); got != c.want || from != c.from {
				t.Errorf("%q from %q, want %q from %q", got, from, c.want, c.from)
			}
		})
	}
}

func TestListFlagsAreReadFromConfigAndEnvironment(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, datadir.Config)
	peers := func() string {
		cmd, err := cmdtest.Configure(t, "node", "--data-dir", dir)
		if err != nil {
			t.Fatal(err)
		}
		return strings.Join(cmd.Flags().Lookup("peer").Value.(pflag.SliceValue).GetSlice(), " ")
	}
	testfile.Write(t, path, `peer = ["/ip4/127.0.0.1/tcp/1", "/ip4/127.0.0.1/tcp/2"]`)
	if got := peers(); got != "/ip4/127.0.0.1/tcp/1 /ip4/127.0.0.1/tcp/2" {
		t.Error(got)
	}
	t.Setenv("CAIRN_PEER", "/ip4/127.0.0.1/tcp/3,/ip4/127.0.0.1/tcp/4")
	if got := peers(); got != "/ip4/127.0.0.1/tcp/3 /ip4/127.0.0.1/tcp/4" {
		t.Error(got)
	}
}

func TestInvalidConfigFileErrorsNameTheMistake(t *testing.T) {
	for _, c := range []struct{ file, says string }{
		{"netwrok = \"dev\"\n", `"netwrok"`},
		{"[wait]\nnode = 3\n", `"wait.node"`},
		{"[wiat]\nnodes = \"all\"\n", `"wiat.nodes"`},
		{"config = \"other.toml\"\n", `"config"`},
		{"timeout = \"soon\"\n", "timeout = soon"},
		{"nodes = [\"all\"]\n", "not a list"},
		{"nodes = \n", datadir.Config + ", line 1, column"},
		{"[wait]\n# [wait]\n[send]\n[wait]\nnodes = \"2\"\n", datadir.Config + ", line 4: [wait] is already defined on line 1"},
		{"[wait]\nnodes = \"2\"\n\nnodes = \"3\"\n", datadir.Config + ", line 4: wait.nodes is already set on line 2"},
		{"json = true\n\nwait.node = 3\n", `line 3: unknown key "wait.node" (did you mean wait.nodes?)`},
		{"json = true\nwait = { node = 3 }\n", `line 2: unknown key "wait.node"`},
		{"peer = [\n  'a = b',\n]\n'wait' . timeout = 'soon'\n", "line 4: wait.timeout = soon"},
		{"wait.nodes = 1\nwait.nodes = 2\n", "line 2: wait.nodes is already set on line 1"},
		{"wait.nodes = 1\n[wait]\n", "line 2: [wait] is already defined on line 1, by wait.nodes"},
		{"wait.nodes = 1\nwait = 2\n", "line 2: wait conflicts with wait.nodes on line 1"},
		{"json = true\n[send]\n[watch]\nmine = true\n", `mine does not belong in [watch]: move it above line 2`},
		{"[wait]\n[watch]\nwait.confirmations = 3\n", "write only confirmations, below [wait] on line 1"},
		{"json = true\n[watch]\nwait.confirmations = 3\n", "move wait.confirmations above line 2"},
		{"node.start.mine = true\n", "(did you mean mine?)"},
		{"mining = true\n", "(did you mean mine?)"},
		{"rpcport = 18443\n", "(did you mean rpc?)"},
		{"node.connect = 'ben'\n", "(did you mean node.peer?)"},
		{"colour = true\n", `line 1: unknown key "colour": correct or delete that line`},
		{"wait = 1\n[wait]\n", datadir.Config + ", line 2: [wait] is already defined on line 1"},
	} {
		dir := t.TempDir()
		testfile.Write(t, filepath.Join(dir, datadir.Config), c.file)
		if _, err := cmdtest.Configure(t, "wait", "--data-dir", dir); err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%q: %v", c.file, err)
		} else if !strings.Contains(err.Error(), ", line ") || strings.Contains(err.Error(), "config init") {
			t.Errorf("%q: the error must name the line, and not advise a new file: %v", c.file, err)
		}
	}
	t.Setenv("CAIRN_TIMEOUT", "soon")
	if _, err := cmdtest.Configure(t, "wait"); err == nil || !strings.Contains(err.Error(), "CAIRN_TIMEOUT = soon") {
		t.Error(err)
	}
}

func TestConfigFileNeverChangesText(t *testing.T) {
	for _, c := range []struct{ command, flag string }{
		{"node", "record"}, {"node", "rpc-password"}, {"node", "name"}, {"send", "memo"}, {"wallet request", "message"},
	} {
		section := strings.ReplaceAll(c.command, " ", "-")
		for value, want := range map[string]string{ // "" if it is refused
			`"1234.50"`: "1234.50", `'false'`: "false", "2024": "2024", "2024-10-01": "2024-10-01",
			"false": "", "1234.50": "", "1e3": "", "inf": "", "0x10": "", "1_000": "", "+49": "", "2024-10-01 10:00:00": "",
		} {
			for _, form := range []string{"\n%s.%s = %s\n", "[%s]\n%s = %s\n", "\n%s = { json = true, %s = %s }\n"} {
				dir, file := t.TempDir(), fmt.Sprintf(form, section, c.flag, value)
				testfile.Write(t, filepath.Join(dir, datadir.Config), file)
				cmd, err := cmdtest.Configure(t, append(strings.Fields(c.command), "--data-dir", dir)...)
				switch {
				case want == "" && (err == nil || !strings.Contains(err.Error(), "line 2: "+section+"."+c.flag+" needs text")):
					t.Errorf("%q: %v", file, err)
				case want != "" && (err != nil || filepath.Base(cmd.Flag(c.flag).Value.String()) != want):
					t.Errorf("%q is not read as %s: %v", file, want, err)
				}
			}
		}
	}
}

func TestConfigFileHasNumbersInAnyForm(t *testing.T) {
	dir := t.TempDir()
	testfile.Write(t, filepath.Join(dir, datadir.Config), "hashrate = 1e6\nmax-peers = 1_0\nrisk.adversary = 0.25\n")
	for _, command := range []string{"node", "risk"} {
		if _, err := cmdtest.Configure(t, command, "--data-dir", dir); err != nil {
			t.Error(err)
		}
	}
}

func TestWrongValueNamesItsSource(t *testing.T) {
	for _, c := range []struct{ command, flag, value string }{
		{"node", "nat", "false"},
		{"node", "nice", "20"},
		{"node", "metrics", "99999"},
		{"node", "hashrate", "true"},
		{"risk", "adversary", "7"},
		{"sim run partition", "seeds", "0.5"},
	} {
		t.Run(c.flag, func(t *testing.T) {
			dir := t.TempDir()
			expect := func(source string, flags ...string) {
				r := cmdtest.Run(t, slices.Concat(strings.Fields(c.command), []string{"--data-dir", dir}, flags)...)
				if r.Code == 0 || !strings.Contains(r.Err, source) {
					t.Errorf("the error must name %q: %+v", source, r)
				}
			}
			testfile.Write(t, filepath.Join(dir, datadir.Config), "\n"+c.flag+" = "+c.value+"\n")
			expect(datadir.Config + ", line 2: " + c.flag)
			t.Setenv(cmdutil.EnvName(c.flag), c.value)
			expect("cairn: " + cmdutil.EnvName(c.flag))
			expect("cairn: --"+c.flag, "--"+c.flag, c.value)
		})
	}
}

// The environment may name the config file. A file that is named must exist.
func TestConfigFileCanBeNamedInEnvironment(t *testing.T) {
	dir := t.TempDir()
	testfile.Write(t, filepath.Join(dir, datadir.Config), "nodes = \"7\"\n")
	testfile.Write(t, filepath.Join(dir, "other.toml"), "nodes = \"8\"\n")
	t.Setenv("CAIRN_DATA_DIR", dir)
	if cmd, err := cmdtest.Configure(t, "wait"); err != nil || cmd.Flag("nodes").Value.String() != "7" {
		t.Error(err)
	}
	t.Setenv("CAIRN_CONFIG", filepath.Join(dir, "other.toml"))
	if cmd, err := cmdtest.Configure(t, "wait"); err != nil || cmd.Flag("nodes").Value.String() != "8" {
		t.Error(err)
	}
	if _, err := cmdtest.Configure(t, "wait", "--config", filepath.Join(dir, "none.toml")); err == nil {
		t.Error("a file that is missing was not missed")
	}
}

// The file of config init changes nothing, even if all its keys are uncommented.
func TestConfigTemplateHasEveryKey(t *testing.T) {
	testenv.SkipIfShort(t)
	dir := t.TempDir()
	path := filepath.Join(dir, datadir.Config)
	content := string(configTemplate(rootCommand()))
	eachConfigured := func(file string, check func(cmd *cobra.Command)) {
		testfile.Write(t, path, file)
		cmdutil.EachCommand(rootCommand(), func(cmd *cobra.Command) {
			args := strings.Fields(cmd.CommandPath())[1:]
			if cmdutil.IsBuiltIn(cmd) || cmd.Hidden || len(args) == 0 {
				return
			}
			got, err := cmdtest.Configure(t, append(args, "--config", path)...)
			if err != nil {
				t.Errorf("%s: %v", cmd.CommandPath(), err)
				return
			}
			check(got)
		})
	}
	bare := regexp.MustCompile(`(?m)^# ([a-z.-]+ = )`).ReplaceAllString(content, "$1")
	eachConfigured(bare, func(cmd *cobra.Command) {
		for _, f := range configfile.Flags(cmd) {
			if f.Value.String() != f.DefValue {
				t.Errorf("%s --%s is %q, by default %q", cmd.CommandPath(), f.Name, f.Value, f.DefValue)
			}
			if from := cmdutil.NewEnv(cmd).Origin(f.Name); from != cmdutil.FromFile {
				t.Errorf("%s --%s is not in the template: it comes from %q", cmd.CommandPath(), f.Name, from)
			}
		}
	})
}

func TestLineAddedToConfigTemplateMeansWhatItSays(t *testing.T) {
	template := string(configTemplate(rootCommand()))
	if first := regexp.MustCompile(`(?m)^# [a-z.-]+ = .*`).FindString(template); first != "# mine = false" {
		t.Errorf("the first key is %q", first)
	}
	if live := regexp.MustCompile(`(?m)^[^#\n].*`).FindString(template); live != "" {
		t.Errorf("the line %q is not commented out", live)
	}
	dir := t.TempDir()
	testfile.Write(t, filepath.Join(dir, datadir.Config), template+"wait.confirmations = 3\nmine = true\n")
	for _, c := range []struct{ command, flag, want string }{{"node", "mine", "true"}, {"wait", "confirmations", "3"}} {
		if cmd, err := cmdtest.Configure(t, c.command, "--data-dir", dir); err != nil || cmd.Flag(c.flag).Value.String() != c.want {
			t.Errorf("%s --%s is not %s: %v", c.command, c.flag, c.want, err)
		}
	}
}

// Users and scripts edit the first line that has a key's name.
func TestConfigTemplateHasTheEffectiveKeyFirst(t *testing.T) {
	template := string(configTemplate(rootCommand()))
	for pattern, want := range map[string]string{
		`\S*stratum =`: "# node.stratum =", `\S*mine-to =`: "# node.mine-to =", `wait.nodes .`: "# wait.nodes =", `lab-node`: "",
	} {
		if got := regexp.MustCompile(`(?m)^# ` + pattern).FindString(template); got != want {
			t.Errorf("%s finds %q", pattern, got)
		}
	}
}

func TestNodeAddressSourcesApplyInOrderOfPrecedence(t *testing.T) {
	running, stopped := t.TempDir(), t.TempDir()
	testfile.Write(t, filepath.Join(running, datadir.RPCAddr), "127.0.0.1:1234\n")
	configures := t.TempDir()
	testfile.Write(t, filepath.Join(configures, datadir.Config), "rpc = \"0.0.0.0:5678\"\n")
	both := t.TempDir()
	testfile.Write(t, filepath.Join(both, datadir.RPCAddr), "[::]:4321\n")
	testfile.Write(t, filepath.Join(both, datadir.Config), "rpc = \"127.0.0.1:0\"\n")
	loopback := "127.0.0.1"
	if l, err := net.Listen("tcp", "[::1]:0"); err == nil {
		defer l.Close()
		loopback = "[::1]"
	}
	for _, c := range []struct{ args, want string }{
		{"", "127.0.0.1:29422"},
		{"--network regtest", "127.0.0.1:32422"},
		{"--rpc 192.0.2.1:9 --data-dir " + running, "192.0.2.1:9"},
		{"--data-dir " + running, "127.0.0.1:1234"},
		{"--data-dir " + configures, "127.0.0.1:5678"},
		{"--data-dir " + both, loopback + ":4321"},
		{"--data-dir " + stopped, ""},
		{"--network nowhere", ""},
	} {
		cmd, err := cmdtest.Configure(t, append([]string{"status"}, strings.Fields(c.args)...)...)
		if err != nil {
			t.Fatal(err)
		}
		if got, _, err := cmdutil.NewEnv(cmd).Target().Endpoint(); got != c.want || (err == nil) != (c.want != "") {
			t.Errorf("%q: %q, %v, want %q", c.args, got, err, c.want)
		}
	}
}
