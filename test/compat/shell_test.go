//go:build unix

package compat_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"cairn/test/testproc"
)

// A shell runs the lines of a script with one program. Each line is one of these:
//
//	ARGUMENTS             runs a command with --json
//	name=PATH ARGUMENTS   also sets $name to a part of the result, which PATH selects as in jq
//	NAME=VALUE            sets an environment variable for the following lines
//	foreground FLAGS      runs `cairn node` on free ports, until the line "stop" or the end of the script
//	test-node FLAGS       likewise runs `cairn regtest`, and selects its node; empty flags are omitted
//	stop                  stops that node
//	clock SECONDS         sets the node's clock to the present time plus SECONDS
//
// $dir is the script's folder and home directory, and $cairn is the program.
type shell struct {
	*testing.T
	program, dir string
	env          []string
	names        map[string]string
	node         *testproc.Process // nil unless a node is running
}

// firstLines select the node with which each script begins.
var firstLines = []string{"CAIRN_NETWORK=regtest", "CAIRN_DATA_DIR=$dir/a"}

// onFreePorts has the flags with which a node meets no other.
const onFreePorts = "--rpc 127.0.0.1:0 --listen /ip4/127.0.0.1/tcp/0 --discover none --nat off"

func newShell(t *testing.T, program string, names map[string]string) *shell {
	sh := &shell{T: t, program: program, dir: t.TempDir(), names: maps.Clone(names)}
	sh.names["dir"], sh.names["cairn"] = sh.dir, program
	for _, line := range firstLines {
		sh.runLine(line)
	}
	return sh
}

func (sh *shell) runLine(line string) reply {
	words := strings.Fields(line)
	for i, word := range words {
		words[i] = os.Expand(word, func(name string) string { return sh.names[name] })
	}
	switch name, path, assigns := strings.Cut(words[0], "="); {
	case assigns && len(words) == 1:
		sh.env = append(sh.env, words[0])
		return reply{}
	case assigns:
		r := sh.ask(words[1:]...)
		sh.names[name] = selectText(r.JSON, path)
		return r
	case name == "foreground":
		return sh.startNode(words[1:])
	case name == "test-node":
		return sh.startTestNode(slices.DeleteFunc(words[1:], func(flag string) bool { return flag == "" }))
	case name == "stop":
		return sh.stopNode()
	case name == "clock":
		return sh.ask("rpc", "setmocktime", fmt.Sprint(time.Now().Unix()+int64(must(strconv.Atoi(words[1])))))
	}
	return sh.ask(words...)
}

// forBash returns the commands with which bash does what runLine does. They need jq.
func forBash(line string) string {
	words := strings.Fields(line)
	for i, word := range words {
		if strings.ContainsAny(word, `$"[`) {
			words[i] = strconv.Quote(word)
		}
	}
	first, rest := strings.Fields(line)[0], strings.Join(words[1:], " ")
	switch name, path, assigns := strings.Cut(first, "="); {
	case assigns && rest == "":
		return "export " + words[0]
	case assigns:
		return fmt.Sprintf(`%s=$("$cairn" %s --json | tee /dev/stderr | jq -r '%s? // empty')`, name, rest, path)
	case name == "foreground":
		return fmt.Sprintf(`"$cairn" node %s %s & until "$cairn" rpc getblockcount; do sleep 1; done`, rest, onFreePorts)
	case name == "test-node":
		return fmt.Sprintf(`rm -f ready; "$cairn" regtest %s --json >ready & until [ -s ready ]; do sleep 1; done; `+
			`export CAIRN_DATA_DIR=$(jq -r .data_dir ready)`, strings.Join(strings.Fields(line)[1:], " ")) // unquoted, as a flag may be empty
	case name == "stop":
		return "kill $!; wait $!"
	case name == "clock":
		return fmt.Sprintf(`"$cairn" rpc setmocktime $(($(date +%%s) + %s))`, rest)
	}
	return fmt.Sprintf(`"$cairn" %s --json`, strings.Join(words, " "))
}

// selectText returns the part of a result that a path such as .blocks[0] selects, or "" if there is none.
func selectText(v any, path string) string {
	for _, step := range strings.FieldsFunc(path, func(r rune) bool { return strings.ContainsRune(".[]", r) }) {
		fields, _ := v.(map[string]any)
		items, _ := v.([]any)
		v = fields[step]
		if i, err := strconv.Atoi(step); err == nil && i < len(items) {
			v = items[i]
		}
	}
	if v == nil {
		return ""
	}
	return fmt.Sprint(v)
}

// ask runs a command that may fail. In its result, $dir stands for the script's folder.
func (sh *shell) ask(args ...string) reply {
	result := sh.try(slices.Concat(args, []string{"--json"})...)
	r := reply{Code: result.Code}
	_ = json.Unmarshal([]byte(strings.ReplaceAll(result.Out, sh.dir, "$dir")), &r.JSON) // a command that fails may print nothing
	return r
}

func (sh *shell) try(args ...string) testproc.Result {
	c := command(sh, sh.dir, sh.program, args...)
	c.Env = append(c.Env, sh.env...)
	return testproc.Try(sh, c)
}

// launch starts a node's process, and waits until it is ready or has exited. isReady gets its output so far. The reply
// has the exit code, or 0 if the node is running.
func (sh *shell) launch(args []string, isReady func(output string) bool) reply {
	var out testproc.Buffer
	c := testproc.Command(context.Background(), sh.dir, sh.program, args...)
	c.Dir, c.Env, c.Stdout = sh.dir, append(c.Env, sh.env...), &out
	p := testproc.Start(sh, c)
	testproc.Until(sh, "the node is ready or exits", func() bool { return !p.Running() || isReady(out.String()) })
	if !p.Running() {
		return reply{Code: p.Wait()}
	}
	sh.node = p
	return reply{}
}

func (sh *shell) startNode(flags []string) reply {
	answers := func(string) bool { return sh.try("rpc", "getblockcount").Code == 0 }
	return sh.launch(slices.Concat([]string{"node"}, flags, strings.Fields(onFreePorts)), answers)
}

func (sh *shell) startTestNode(flags []string) reply {
	var ready struct {
		Dir string `json:"data_dir"`
	}
	isReady := func(output string) bool { return json.Unmarshal([]byte(output), &ready) == nil }
	r := sh.launch(slices.Concat([]string{"regtest", "--json"}, flags), isReady)
	if r.Code == 0 {
		sh.env = append(sh.env, "CAIRN_DATA_DIR="+filepath.Clean(ready.Dir))
	}
	return r
}

func (sh *shell) stopNode() (r reply) {
	if sh.node != nil {
		r.Code = sh.node.Stop(syscall.SIGTERM)
		sh.node = nil
	}
	return r
}
