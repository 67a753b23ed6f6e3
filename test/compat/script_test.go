//go:build unix

package compat_test

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/test/testfile"
	"cairn/test/testproc"
)

// A script is a list of lines for a shell. The data directory is $dir/a.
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

// initialData is the folder in which scripts start.
type initialData struct {
	dir   string
	names map[string]string // ids and addresses
	files map[string]string // see fingerprints
}

// run runs the script on a copy of the data.
func (s script) run(t *testing.T, program string, initial initialData) (got transcript) {
	sh := newShell(t, program, initial.names)
	testproc.Output(t, exec.Command("cp", "-Rp", initial.dir+"/.", sh.dir))
	for _, line := range s.lines {
		got.replies = append(got.replies, sh.runLine(line))
	}
	if code := sh.stopNode().Code; code != 0 {
		t.Errorf("the node of %s ended with exit code %d", program, code)
	}
	got.files = changedFiles(initial.files, fingerprints(t, sh.dir))
	return got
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
		before.JSON, after.JSON = s.comparable(before.JSON), s.comparable(after.JSON)
		list = append(list, before.differences(line, after)...)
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

// differences lists how a later reply to a line differs, except for added JSON fields.
func (r reply) differences(line string, now reply) (list []string) {
	if r.Code != now.Code {
		list = append(list, fmt.Sprintf("%s: exit code %d was promised, it is %d", line, r.Code, now.Code))
	}
	if r.JSON != nil {
		list = append(list, missing(line+": result", r.JSON, now.JSON)...)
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
	time timemillis curtime coinbasetxn at now moves seconds uptime age seen since_seen reached expires idle waited passed last_gap
	rates_age tip_age`)

// newValue matches ids and addresses, which differ between runs if a script creates them.
var newValue = regexp.MustCompile(`[0-9a-f]{64}|rcrn1\w+`)

// comparable replaces the values that differ between two runs of the script with one program.
func (s script) comparable(v any) any {
	v = mask(v)
	if !s.creates {
		return v
	}
	v = rewrite("", v, func(field string, v any) any {
		if field == "blocktime" { // a new block has the time of its run, once the clock has caught up with the chain
			return map[string]any{anyValue: typeOf(v)}
		}
		return v
	})
	return replaceInStrings(v, func(text string) string { return newValue.ReplaceAllString(text, "NEW") })
}

// mask replaces the values of varying fields with their types.
func mask(v any) any {
	return rewrite("", v, func(field string, v any) any {
		switch {
		case slices.Contains(varying, field):
			return map[string]any{anyValue: typeOf(v)}
		case field == "size_on_disk": // the bytes depend on the layout
			return v != 0.0
		}
		if fields, ok := v.(map[string]any); ok {
			delete(fields, "stall") // a node names most causes only after its first ten seconds
		}
		return v
	})
}

// rewrite returns a copy of a JSON value, in which f has replaced each value after its parts, in a fixed order. f gets
// the name of the value's field, followed by [] for an item of a list.
func rewrite(field string, v any, f func(field string, v any) any) any {
	switch parts := v.(type) {
	case map[string]any:
		fields := map[string]any{}
		for _, name := range slices.Sorted(maps.Keys(parts)) {
			fields[name] = rewrite(name, parts[name], f)
		}
		v = fields
	case []any:
		items := make([]any, len(parts))
		for i, item := range parts {
			items[i] = rewrite(field+"[]", item, f)
		}
		v = items
	}
	return f(field, v)
}

func replaceInStrings(v any, replace func(string) string) any {
	return rewrite("", v, func(_ string, v any) any {
		if text, ok := v.(string); ok {
			return replace(text)
		}
		return v
	})
}
