//go:build unix

package cli_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
	"cairn/wallet"
)

// typist types command lines into a shell. Its network is a built-in one with other default ports, so that the tests
// leave the real ports alone.
type typist struct {
	*user
	port string // default port for peers
	env  []string
}

func newTypist(u *user, p *chain.Params) *typist {
	own := *p
	own.Ports.P2P = testproc.NetworkPort(u)
	own.Ports.RPC = testproc.NetworkPort(u)
	y := &typist{user: u, port: strconv.Itoa(own.Ports.P2P)}
	testfile.Write(u, u.path("ports.json"), toJSON(u, &own))
	y.env = []string{"CAIRN_NETWORK_FILE=" + u.path("ports.json"), u.searchPath()}
	u.Cleanup(func() { u.run("node", "stop", "--all") })
	return y
}

// searchPath returns the variable with which a shell finds the program.
func (u *user) searchPath() string {
	return "PATH=" + filepath.Dir(u.program) + ":" + os.Getenv("PATH")
}

func (ty *typist) shell(line string) *exec.Cmd {
	if !strings.HasPrefix(line, "until ") {
		line = "exec " + line // so that signals reach the program
	}
	c := testproc.Command(ty.Context(), ty.home, "sh", "-c", line)
	c.Dir, c.Env = ty.home, append(c.Env, ty.env...)
	return c
}

// tryLine types a line that may fail. Like try, it lets a wait last until the node has answered.
func (ty *typist) tryLine(line string) testproc.Result {
	ty.Helper()
	return testproc.UntilAnswered(strings.Split(line, " "), func(words []string) testproc.Result {
		return testproc.Try(ty, ty.shell(strings.Join(words, " ")))
	})
}

// generate mines blocks on a node, and returns their ids.
func (ty *typist) generate(blocks int, node string) []string {
	ty.Helper()
	return strings.Fields(ty.enter(fmt.Sprintf("cairn mine generate %d --node %s", blocks, node)))
}

var foregroundNode = regexp.MustCompile(`^cairn node( --|$)`)

var logLine = regexp.MustCompile(`(?m)^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d .*\n`)

// startNode types a line that starts a node. It returns the start message without the lines of the log, because a peer
// can connect before the node prints that message.
func (ty *typist) startNode(line string) (p *testproc.Process, message string) {
	ty.Helper()
	p = testproc.Background(ty, ty.shell(line))
	p.AwaitOutput("Next, in another terminal:\n  cairn ")
	return p, logLine.ReplaceAllString(p.Log.String(), "")
}

// enter types a line that must succeed, and returns its output. A node keeps running.
func (ty *typist) enter(line string) string {
	ty.Helper()
	if foregroundNode.MatchString(line) {
		_, message := ty.startNode(line)
		return message
	}
	if strings.HasPrefix(line, "cairn watch") && !strings.Contains(line, "--until") {
		testproc.Background(ty, ty.shell(line)).AwaitOutput("height ")
		return ""
	}
	r := ty.tryLine(line)
	if r.Code != 0 {
		ty.Fatalf("%s: exit %d\n%s%s", line, r.Code, r.Out, r.Err)
	}
	return r.Out
}

// Nodes in the foreground work without a pause, in whatever order they and their wallets are created.
func TestForegroundNodesLeadToWatchedPaymentInAnyOrder(t *testing.T) {
	t.Parallel()
	for _, order := range []string{"0123", "3210", "2031"} {
		t.Run(order, func(t *testing.T) {
			y := newTypist(newSlowUser(t, "waits for ten blocks of a real miner"), chain.Dev())
			lines := []string{
				"cairn node --mine --name ann", "cairn wallet create --no-passphrase",
				"cairn node --data-dir ben --name ben --peer " + y.port, "cairn wallet create --no-passphrase --data-dir ben",
			}
			for _, digit := range order {
				y.enter(lines[digit-'0'])
			}
			id := strings.Fields(y.enter("cairn send ben 5"))[1]
			y.until("ann counts ben, and knows his name", func() bool {
				info := testproc.Decode[rpc.ConvergenceInfo](y, y.enter("cairn rpc getconvergence"))
				return info.Counted == 2 && strings.HasSuffix(info.Peers[0].Agent, "(ben)")
			})
			seen := y.enter("cairn watch --until 6 " + id)
			if !regexp.MustCompile(`ann ([6-9]|\d\d) \(this node\), ben ([6-9]|\d\d)`).MatchString(seen) {
				t.Errorf("the payment is not 6 deep on both nodes:\n%s", seen)
			}
			expectText(t, y.enter("cairn wallet balance --data-dir ben"), "spendable  5 CRN")
		})
	}
}

// Every flag that takes an address accepts the same forms.
func TestAddressFlagsAcceptTheSameForms(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	u := newUser(t)
	first := u.node(u.path("first"))
	for i, form := range []string{"%s", "localhost:%s", "/ip4/127.0.0.1/tcp/%s"} {
		dir, line, ports := u.path(fmt.Sprint(i)), []string{"node", "--network", "regtest"}, map[string]string{}
		for _, flag := range []string{"--listen", "--rpc", "--stratum", "--metrics"} {
			ports[flag] = testproc.FreePort(t)
			line = append(line, flag, fmt.Sprintf(form, ports[flag]))
		}
		p := u.background(append(line, "--data-dir", dir, "--peer", fmt.Sprintf(form, first.Port))...)
		p.AwaitOutput("Next")
		for _, port := range ports {
			expectText(t, p.Log.String(), "127.0.0.1:"+port)
		}
		u.until("the nodes are connected", func() bool {
			return strings.Contains(u.run("peers", "--data-dir", dir, "--rpc", fmt.Sprintf(form, ports["--rpc"])), "12D3")
		})
		first.run("peers", "add", fmt.Sprintf(form, testproc.FreePort(t)))
	}
}

// suggestion matches a command in backticks, or at the end of a line.
var suggestion = regexp.MustCompile("(?m)`(cairn [^`]+)`|(?:^  |: )(cairn [a-z].*)$")

// needsMore matches suggestions with a placeholder, and those that are meant for another wallet.
var needsMore = regexp.MustCompile(` (FILE|METHOD)\b|^cairn send `)

// Each situation ends with a message that suggests commands. The user works in a directory that is not the default
// one, so a suggestion fails unless it names that directory.
var situations = map[string][]string{
	"no node":           {"status"},
	"no wallet":         {"node", "wallet balance"},
	"no named wallet":   {"node", "wallet balance --wallet named.json"},
	"no wallets":        {"wallet list"},
	"no chain":          {"db verify"},
	"started":           {"node"},
	"wallet, no node":   {"wallet create"},
	"no coins":          {"node", "wallet create", "send " + somebody + " 1"},
	"no payments":       {"node", "wallet create", "wallet history"},
	"no peers":          {"node", "peers add 1"},
	"unknown peer":      {"node", "peers drop 12D3KooWnobody"},
	"disconnected":      {"node", "peers off", "status"},
	"unknown block":     {"node", "block " + strings.Repeat("7", 64)},
	"unknown height":    {"node", "block 99"},
	"unknown method":    {"node", "rpc nonsense"},
	"Bitcoin's method":  {"node", "wallet create", "rpc getbalance"},
	"restored, no node": {"wallet restore", "node &"},
	"paid":              {"node", "wallet restore", "mine generate 101", "send " + somebody + " 1", "mine generate 6 &"},
}

var somebody = chain.Regtest().FormatAddress(chain.Prefunded()[1])

// prepare brings a new user into a situation, and returns the commands that its message suggests. Steps that end with &
// come after the message.
func prepare(t *testing.T, steps []string) (y *typist, suggested []string) {
	y = newTypist(newUser(t), chain.Regtest())
	testfile.Write(t, y.path("words"), wallet.PrefundedMnemonic)
	y.env = append(y.env, "CAIRN_NO_PASSPHRASE=true", "CAIRN_MNEMONIC_FILE="+y.path("words"))
	said := ""
	for _, step := range steps {
		step, later := strings.CutSuffix(step, " &")
		line, out := "cairn "+step+" --data-dir 'my coins'", ""
		if step == "node" {
			out = y.enter(line)
		} else {
			r := testproc.Try(t, y.shell(line))
			out = r.Out + r.Err
		}
		if !later {
			said = out
		}
	}
	for _, m := range suggestion.FindAllStringSubmatch(said, -1) {
		line := m[1] + m[2]
		followed := slices.Contains(steps, "node &") && strings.HasPrefix(line, "cairn node start ")
		if !needsMore.MatchString(line) && !followed {
			suggested = append(suggested, line)
		}
	}
	return y, suggested
}

// Every suggested command succeeds as printed, and none uses the default data directory by mistake.
func TestSuggestedCommandsWorkAsPrinted(t *testing.T) {
	if testing.Short() {
		t.Skip("starts thirty nodes")
	}
	t.Parallel()
	for name, steps := range situations {
		for i, more := 0, true; more; i++ { // suggestions may be alternatives, so each gets a situation of its own
			more = false
			t.Run(name, func(t *testing.T) {
				y, suggested := prepare(t, steps)
				if len(suggested) == 0 {
					t.Fatal("no command is suggested")
				}
				t.Log(suggested[i])
				more = i+1 < len(suggested)
				y.enter(suggested[i])
				if _, err := os.Stat(y.path(".cairn", "regtest")); err == nil {
					t.Errorf("%s used the default directory", suggested[i])
				}
			})
		}
	}
}
