//go:build unix

package compat_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/cmd/cairn/cairntest"
	"cairn/test/testfile"
	"cairn/wallet"
)

var (
	firstSeed = flag.Uint64("seed", 1, "the first `SEED` of the twins")
	seeds     = flag.Uint64("twins", 4, "the `NUMBER` of seeds for each kind of twins")
)

// The previous release and this program give the same results, but for added fields.
func TestTwinsOfTwoReleasesAgree(t *testing.T) {
	if testing.Short() {
		t.Skip("builds the previous release")
	}
	setups := []setup{
		{start: "test-node", isTestNode: true},
		{start: "test-node --data-dir $dir/a", stop: "stop", isTestNode: true},
		{first: []string{"wallet restore --mnemonic-file words --no-passphrase"}, start: "node start " + onFreePorts, stop: "node stop"},
	}
	twins{from: *previous, programs: [2]string{previousProgram(t), cairntest.Program(t)}, setups: setups}.test(t)
}

// A test node gives the same results with its chain in memory and on disk.
func TestTwinsInMemoryAndOnDiskAgree(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a hundred commands for each seed")
	}
	program := cairntest.Program(t)
	setups := []setup{{start: "test-node $storage", isTestNode: true}}
	twins{from: inMemory, programs: [2]string{program, program}, storage: [2]string{"", "--data-dir=a"}, setups: setups}.test(t)
}

// twins are two nodes that must answer a random script alike.
type twins struct {
	from     string // what the first twin is, as in exceptions
	programs [2]string
	storage  [2]string // the values of $storage
	setups   []setup
}

func (tw twins) test(t *testing.T) {
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			tw.compare(t, drawSuite(seed, tw.setups))
		})
	}
}

// compare runs each line on both twins, and ends the test at the first difference.
func (tw twins) compare(t *testing.T, lines []string) {
	first, second := newTwin(t, tw.programs[0], tw.storage[0]), newTwin(t, tw.programs[1], tw.storage[1])
	succeeded := 0
	for i, line := range lines {
		was, now := first.answer(line), second.answer(line)
		if tw.from != inMemory {
			now.JSON = withoutNewFields(now.JSON, was.JSON)
		}
		was.JSON, now.JSON = first.ids.normalise(was.JSON, i), second.ids.normalise(now.JSON, i)
		differences := was.differences(line, now)
		if tw.from == inMemory && differences == nil {
			differences = now.differences(line, was)
		}
		differences = slices.DeleteFunc(differences, func(d string) bool { return isAllowed(tw.from, d) })
		if len(differences) > 0 {
			t.Fatalf("%s\nfirst:  %.2000s\nsecond: %.2000s\nTo repeat it, paste this into bash once for each twin:\n%s",
				strings.Join(differences, "\n"), encode(was), encode(now), tw.forBash(lines[:i+1]))
		}
		if was.Code == 0 {
			succeeded++
		}
	}
	t.Logf("%d commands, of which %d succeeded", len(lines), succeeded)
	if succeeded < len(lines)/3 {
		t.Errorf("the twins agree only because most commands fail:\n%s", tw.forBash(lines))
	}
}

func (tw twins) forBash(lines []string) string {
	script := []string{
		fmt.Sprintf("cairn=%q storage=%s # the second twin: cairn=%q storage=%s", tw.programs[0], tw.storage[0], tw.programs[1], tw.storage[1]),
		`cd "$(mktemp -d)"; export HOME=$PWD; dir=$PWD; echo ` + wallet.PrefundedMnemonic + " >words",
	}
	for _, line := range slices.Concat(firstLines, lines) {
		script = append(script, forBash(line))
	}
	return strings.Join(script, "\n")
}

// A twin is a shell that remembers the ids which it has seen.
type twin struct {
	*shell
	ids idNames
}

func newTwin(t *testing.T, program, storage string) twin {
	sh := newShell(t, program, map[string]string{"storage": storage})
	testfile.Write(t, filepath.Join(sh.dir, "words"), wallet.PrefundedMnemonic)
	t.Cleanup(func() { sh.try("node", "stop", "--all") })
	return twin{sh, idNames{}}
}

// randomFields lists what differs between twins in addition to the varying fields: encodings, which contain ids, the
// positions of outputs and payments, the miner's luck, the times of new blocks, and the node's process.
var randomFields = strings.Fields(`
	hex asm signature extra coinbase nonce hashes hashrate networkhashps vout n position
	mediantime blocktime last
	pid rpc peer p2p page message node_flags started aside`)

func (tw twin) answer(line string) reply {
	r := tw.runLine(line)
	if isCutShort(r.JSON) {
		r.JSON = map[string]any{anyValue: "array"}
	}
	r.JSON = rewrite("", mask(r.JSON), func(field string, v any) any {
		switch v.(type) {
		case string, float64:
			if slices.Contains(randomFields, field) {
				return map[string]any{anyValue: typeOf(v)}
			}
		}
		return v
	})
	r.JSON = replaceInStrings(r.JSON, func(text string) string { return seconds.ReplaceAllString(text, "N s") })
	return r
}

// isCutShort reports whether a result is a history that omits entries. The second in which each was made decides which.
func isCutShort(result any) bool {
	entries, _ := result.([]any)
	return len(entries) > 0 && selectText(entries[len(entries)-1], ".omitted") != ""
}

// seconds matches a duration in a sentence.
var seconds = regexp.MustCompile(`\b\d+ s\b`)

// withoutNewFields deletes the fields of a result whose names an earlier release's result has nowhere.
func withoutNewFields(now, was any) any {
	known := map[string]bool{anyValue: true}
	rewrite("", was, func(field string, v any) any {
		known[field] = true
		return v
	})
	return rewrite("", now, func(_ string, v any) any {
		if fields, ok := v.(map[string]any); ok {
			maps.DeleteFunc(fields, func(name string, _ any) bool { return !known[name] })
		}
		return v
	})
}

func encode(v any) string { return string(must(json.Marshal(v))) }

// idNames names each id after its first appearance: #3.2 is the second new one in the result of line 3. Its keys are
// the short ids.
type idNames map[string]string

// shortID is the length of an id in a memo.
const shortID = 16

// randomID matches the ids of blocks, payments and nodes.
var randomID = regexp.MustCompile(`\b[0-9a-f]{16}([0-9a-f]{48})?\b|12D3KooW\w+`)

// unordered lists the fields whose items are ordered by ids, by the second in which they were made, or at random. ""
// is a result that is a list.
var unordered = []string{"", "vout", "vin", "tx", "transactions", "added", "removed", "omitted", "to", "coins", "payments"}

// normalise sorts the unordered lists of a result, and replaces its ids with their names.
func (names idNames) normalise(v any, line int) any {
	v = rewrite("", v, func(field string, v any) any {
		if items, ok := v.([]any); ok && slices.Contains(unordered, field) {
			return names.sorted(items)
		}
		if fields, ok := v.(map[string]any); ok && fields["txid"] != nil && fields["blocks"] != nil {
			fields["blocks"] = names.sorted(fields["blocks"].([]any)) // other lists of blocks are ordered by height
		}
		return v
	})
	fresh := 0
	return replaceIDs(v, func(id string) string {
		if names[id] == "" {
			fresh++
			names[id] = fmt.Sprintf("#%d.%d", line+1, fresh)
		}
		return names[id]
	})
}

// sorted orders items by their values and known ids. If items differ only in new ids, it is unknown which of the other
// twin's they are, so those ids get no names yet.
func (names idNames) sorted(items []any) []any {
	alike := map[string][]any{}
	for _, item := range items {
		key := encode(replaceIDs(item, func(id string) string { return names[id] }))
		alike[key] = append(alike[key], item)
	}
	list := []any{}
	for _, key := range slices.Sorted(maps.Keys(alike)) {
		for _, item := range alike[key] {
			if len(alike[key]) > 1 {
				item = replaceIDs(item, func(id string) string { return names[id] })
			}
			list = append(list, item)
		}
	}
	return list
}

func replaceIDs(v any, name func(id string) string) any {
	return replaceInStrings(v, func(text string) string {
		return randomID.ReplaceAllStringFunc(text, func(id string) string {
			if strings.Contains(id, "0000000000000000") { // an amount of work, or a target
				return id
			}
			return name(id[:shortID])
		})
	})
}
