//go:build unix

package compat_test

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"cairn/internal/testfile"
	"cairn/internal/testproc"
)

// A script is a list of lines, each of which is one of these:
//
//	NAME=VALUE   sets an environment variable for the following lines
//	node FLAGS   starts a node on free ports, which runs until the line "stop" or the end of the script
//	stop         stops that node
//	ARGUMENTS    runs a command with --json
//
// $dir is the script's folder and home directory, and $cairn is the program. $txid and $address are the latest results
// with these names. Other names are ids and addresses in the initial data. The data directory is $dir/a.
type script struct {
	name    string
	lines   []string
	creates bool // whether it creates blocks, payments or wallets
}

// A transcript is all that a script can observe.
type transcript struct {
	replies []reply           // for each line
	files   map[string]string // created, changed or removed, by path
}

// A shell runs a script with one program.
type shell struct {
	*testing.T
	program, dir string
	env          []string
	names        map[string]string
	node         *testproc.Process // nil unless a node is running
}

// initialData is the folder in which scripts start.
type initialData struct {
	dir   string
	names map[string]string // ids and addresses
	files map[string]string // see fingerprints
}

// run runs the script on a copy of the data.
func (s script) run(t *testing.T, program string, initial initialData) (got transcript) {
	sh := &shell{T: t, program: program, dir: t.TempDir(), names: maps.Clone(initial.names)}
	testproc.Output(t, exec.Command("cp", "-Rp", initial.dir+"/.", sh.dir))
	sh.names["dir"], sh.names["cairn"] = sh.dir, program
	sh.env = []string{"CAIRN_NETWORK=regtest", "CAIRN_DATA_DIR=" + filepath.Join(sh.dir, "a")}
	for _, line := range s.lines {
		got.replies = append(got.replies, sh.runLine(line))
	}
	if code := sh.stopNode().Code; code != 0 {
		t.Errorf("the node of %s ended with exit code %d", program, code)
	}
	got.files = changedFiles(initial.files, fingerprints(t, sh.dir))
	return got
}

func (sh *shell) runLine(line string) reply {
	words := strings.Fields(line)
	for i, word := range words {
		words[i] = os.Expand(word, func(name string) string { return sh.names[name] })
	}
	switch {
	case strings.Contains(words[0], "="):
		sh.env = append(sh.env, words[0])
		return reply{}
	case words[0] == "node":
		return sh.startNode(words)
	case words[0] == "stop":
		return sh.stopNode()
	}
	result := sh.try(append(words, "--json")...)
	r := reply{Code: result.Code}
	_ = json.Unmarshal([]byte(strings.ReplaceAll(result.Out, sh.dir, "$dir")), &r.JSON) // a command that fails may print nothing
	fields, _ := r.JSON.(map[string]any)
	for _, name := range []string{"txid", "address"} {
		if value, ok := fields[name].(string); ok {
			sh.names[name] = value
		}
	}
	return r
}

func (sh *shell) try(args ...string) testproc.Result {
	c := command(sh, sh.dir, sh.program, args...)
	c.Env = append(c.Env, sh.env...)
	return testproc.Try(sh, c)
}

// startNode waits until the node answers or exits. It returns the exit code, or 0 if the node is running.
func (sh *shell) startNode(args []string) reply {
	args = append(args, "--rpc", "127.0.0.1:0", "--listen", "/ip4/127.0.0.1/tcp/0", "--discover", "none", "--nat", "off")
	c := testproc.Command(context.Background(), sh.dir, sh.program, args...)
	c.Dir, c.Env = sh.dir, append(c.Env, sh.env...)
	p := testproc.Start(sh, c)
	testproc.Until(sh, "the node answers or exits", func() bool { return !p.Running() || sh.try("rpc", "getblockcount").Code == 0 })
	if !p.Running() {
		return reply{Code: p.Wait()}
	}
	sh.node = p
	return reply{}
}

func (sh *shell) stopNode() (r reply) {
	if sh.node != nil {
		r.Code = sh.node.Stop(syscall.SIGTERM)
		sh.node = nil
	}
	return r
}

// internalFile matches the path of a file whose name is no promise, and captures its folder. Those are the files of a
// database, and the entries in the list of nodes, which are named after a temporary path.
var internalFile = regexp.MustCompile(`^(.*/chain|.*/\.elsewhere)/.*`)

// fingerprints returns the permissions and a hash of each file below a folder. A database counts as one file.
func fingerprints(t *testing.T, root string) map[string]string {
	found := map[string]string{}
	err := fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		sum := sha256.Sum256(testfile.Read(t, root, name))
		found[internalFile.ReplaceAllString(name, "$1")] += fmt.Sprintf("%v %x ", must(entry.Info()).Mode(), sum)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

func changedFiles(before, after map[string]string) map[string]string {
	changes := map[string]string{}
	for name := range before {
		if after[name] == "" {
			changes[name] = "removed"
		}
	}
	for name, fingerprint := range after {
		switch before[name] {
		case fingerprint:
		case "":
			changes[name] = "created"
		default:
			changes[name] = "changed"
		}
	}
	return changes
}

// differences lists how a later program's transcript differs from an earlier one's, except for added JSON fields.
func (s script) differences(was, now transcript) (list []string) {
	for i, line := range s.lines {
		before, after := was.replies[i], now.replies[i]
		if before.Code != after.Code {
			list = append(list, fmt.Sprintf("%s: exit code %d was promised, it is %d", line, before.Code, after.Code))
		}
		if before.JSON != nil {
			list = append(list, missing(line+": result", s.comparable("", before.JSON), s.comparable("", after.JSON))...)
		}
	}
	files := maps.Clone(was.files)
	maps.Copy(files, now.files)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if before, after := was.change(name), now.change(name); before != after {
			list = append(list, fmt.Sprintf("file %s: it was %s, and is %s", name, before, after))
		}
	}
	return list
}

func (t transcript) change(file string) string {
	if change, ok := t.files[file]; ok {
		return change
	}
	return "untouched"
}

// varying lists the fields whose values differ between two runs of a script, although the programs agree.
var varying = strings.Fields(`
	version subversion agent go
	listen port cursor mnemonic
	heap goroutines lock_wait longest_step due
	time timemillis curtime coinbasetxn at now moves seconds uptime age seen since_seen reached expires idle waited passed last_gap`)

// newValue matches ids and addresses, which differ between runs if a script creates them.
var newValue = regexp.MustCompile(`[0-9a-f]{64}|rcrn1\w+`)

// comparable replaces the values that differ between two runs of one program with their types.
func (s script) comparable(field string, v any) any {
	switch {
	case slices.Contains(varying, field):
		return map[string]any{anyValue: typeOf(v)}
	case field == "size_on_disk": // the bytes depend on the layout
		return v != 0.0
	}
	switch v := v.(type) {
	case map[string]any:
		delete(v, "stall") // a node names most causes only after its first ten seconds
		for name, value := range v {
			v[name] = s.comparable(name, value)
		}
	case []any:
		for i, item := range v {
			v[i] = s.comparable(field, item)
		}
	case string:
		if s.creates {
			return newValue.ReplaceAllString(v, "NEW")
		}
	}
	return v
}
