package conformance

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// TestBitcoinCoreClientCallsEveryMethod calls every method with npm's bitcoin-core. If the client has no function for a
// method, the test uses its generic function command.
func TestBitcoinCoreClientCallsEveryMethod(t *testing.T) {
	if _, err := os.Stat("node_modules/bitcoin-core"); err != nil {
		t.Skip("not installed: run `npm ci` in this folder, or `make conformance`")
	}
	s := newFixture(t)
	client, wait := s.talkTo("node", "bitcoin_core.js", "http://"+s.RPC, user, password)
	s.special(client)
	known, byName := s.talk(client, "bitcoin-core")
	wait()
	s.awaitExit()
	fmt.Printf("bitcoin-core: %d calls through functions of its own, by name: %s\n", known, strings.Join(byName, ", "))
}

// talkTo starts the process of a client. The function wait ends it.
func (f *fixture) talkTo(program string, args ...string) (c client, wait func()) {
	f.Helper()
	process := exec.Command(program, args...)
	in, err := process.StdinPipe()
	if err != nil {
		f.Fatal(err)
	}
	out, err := process.StdoutPipe()
	if err != nil {
		f.Fatal(err)
	}
	process.Stderr = os.Stderr
	if err := process.Start(); err != nil {
		f.Fatal(err)
	}
	c = client{json.NewEncoder(in), bufio.NewScanner(out)}
	c.out.Buffer(nil, 1<<24)
	return c, func() {
		in.Close()
		if err := process.Wait(); err != nil {
			f.Error(err)
		}
	}
}

// client is a process that makes calls with a client library. It reads them from its standard input.
type client struct {
	in  *json.Encoder
	out *bufio.Scanner
}

type answer struct {
	Known  bool
	Result json.RawMessage
	Error  string
}

func (f *fixture) put(c client, method, args any) (a answer) {
	f.Helper()
	if err := c.in.Encode(map[string]any{"method": method, "args": args}); err != nil {
		f.Fatal(err)
	}
	if !c.out.Scan() {
		f.Fatalf("%s: no answer: %v", method, c.out.Err())
	}
	if err := json.Unmarshal(c.out.Bytes(), &a); err != nil {
		f.Fatal(err)
	}
	return a
}

// special tests batches, named parameters and errors.
func (f *fixture) special(c client) {
	batch := []map[string]any{
		{"method": "getblockcount"},
		{"method": "getblockhash", "parameters": []any{99}},
		{"method": "getblockhash", "parameters": []any{0}},
	}
	for _, try := range []struct {
		what         string
		method, args any
		says         string
	}{
		{"a batch", batch, []any{}, params.GenesisID().String()},
		{"names", "getblockhash", map[string]any{"height": 0}, params.GenesisID().String()},
		{"an unknown method", "getmoney", []any{}, "-32601: Method not found"},
		{"an unknown block", "getblock", []any{strings.Repeat("0", 64)}, "-5: Block not found"},
		{"a number instead of a string", "getblock", []any{7}, "-3: blockhash"},
		{"no parameter", "getblock", []any{}, "-1: blockhash is missing"},
	} {
		a := f.put(c, try.method, try.args)
		told := a.Error + string(a.Result)
		if !strings.Contains(told, try.says) {
			f.Errorf("%s: %s does not hold %q", try.what, told, try.says)
		}
		show(f.T, "bitcoin-core, "+try.what, told)
	}
}

// talk makes all calls, one after another. It returns how many of them the client has a function for, and the names
// of the other methods.
func (f *fixture) talk(c client, name string) (known int, byName []string) {
	for _, q := range f.questions() {
		if q.args == nil {
			q.args = []any{}
		}
		a := f.put(c, q.method, q.args)
		what := strings.Join(words(q), " ")
		if a.Error != "" || !strings.Contains(string(a.Result), q.says) {
			f.Errorf("%.200s: %q, %s does not hold %q", what, a.Error, a.Result, q.says)
			continue
		}
		if a.Known {
			known++
		} else {
			byName = append(byName, q.method)
		}
		show(f.T, cut(name+" "+what), string(a.Result))
	}
	return known, byName
}
