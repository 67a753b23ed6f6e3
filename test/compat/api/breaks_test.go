package api_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
)

// sample is a module that exposes internal types in every way.
const sample = `
-- m/pub/pub.go --
package pub
import ("iter"; "m/internal/in"; "m/other")
type Amount uint64
type Store interface{ Get() Amount }
type Mate = in.Aliased
type Holder struct {
	in.Embedded
	List   map[string][]*in.InField
	Peer   other.Peer
	hidden in.Private
}
const Limit = in.Max
var Default = in.NewVariable()
func Find(func(in.InCallback)) (<-chan in.InResult, error)
func All() iter.Seq[in.InSequence]
func Boxed() in.Box[in.InBox]
func First[T ~int | ~string](list []T) T
-- m/other/other.go --
package other
type Peer struct{ Port int }
-- m/internal/in/in.go --
package in
import "m/internal/deep"
type Aliased struct{ Agent string; Inner deep.Nested; secret int }
func (Aliased) Greet() InMethod
func (*Aliased) Use(Hook)
type Hook interface{ Call() }
type InMethod struct{ Greeting string }
type Embedded struct{ Promoted int }
type InField struct{ Listed int }
type InCallback struct{ Passed int }
type InResult struct{ Found int }
type InSequence struct{ Yielded int }
type InVariable struct{ Initial int }
func NewVariable() InVariable
type Box[T any] struct{ Content T; Next *Box[T] }
func (b Box[T]) Open() T
type InBox struct{ Wrapped int }
type Private struct{ Unreachable int }
type Unused struct{ Spare int }
const Max = 7
-- m/internal/deep/deep.go --
package deep
type Nested struct{ Depth int }
`

// sampleWith returns the sample, with each old text replaced by the new one that follows it.
func sampleWith(t *testing.T, oldNew ...string) source {
	t.Helper()
	text := strings.NewReplacer(oldNew...).Replace(sample)
	if len(oldNew) > 0 && text == sample {
		t.Fatalf("the sample has no %q", oldNew[0])
	}
	return txtar.Parse([]byte(text)).Files
}

func TestIncompatibleChangesAreReported(t *testing.T) {
	dependencies := compiledDependencies(t)
	for _, c := range []struct{ old, now, want string }{
		{"func Find", "func Search", "m/pub.Find: removed"},
		{"Amount uint64", "Amount int64", "m/pub.Amount: changed from uint64 to int64"},
		{"Get() Amount", "Get() Amount; Put()", "m/pub.Store.Put: added"},
		{"(list []T) T", "(list []T) *T", "m/pub.First: changed"},
		{"m/other", "m/moved", "m/other.Peer: removed"},
		{"Port", "Renamed", "m/other.Peer.Port: removed"},
		{"Agent", "Renamed", "m/internal/in.Aliased.Agent: removed"},
		{"Agent string", "Agent int", "m/internal/in.Aliased.Agent: changed from string to int"},
		{"secret int", "secret []int", "m/internal/in.Aliased: old is comparable, new is not"},
		{"Greet()", "Renamed()", "m/internal/in.Aliased.Greet: removed"},
		{"Call()", "Call(); Close()", "m/internal/in.Hook.Close: added"},
		{"Depth", "Renamed", "m/internal/deep.Nested.Depth: removed"},
		{"Greeting", "Renamed", "m/internal/in.InMethod.Greeting: removed"},
		{"Promoted", "Renamed", "m/pub.Holder.Promoted: removed"},
		{"Embedded", "Renamed", "m/pub.Holder.Embedded: removed"},
		{"Listed", "Renamed", "m/internal/in.InField.Listed: removed"},
		{"Passed", "Renamed", "m/internal/in.InCallback.Passed: removed"},
		{"Found", "Renamed", "m/internal/in.InResult.Found: removed"},
		{"Yielded", "Renamed", "m/internal/in.InSequence.Yielded: removed"},
		{"Initial", "Renamed", "m/internal/in.InVariable.Initial: removed"},
		{"Content", "Renamed", "m/internal/in.Box.Content: removed"},
		{"Open", "Renamed", "Open: removed"},
		{"Wrapped", "Renamed", "m/internal/in.InBox.Wrapped: removed"},
		{"Max = 7", "Max = 8", "m/pub.Limit: value changed from 7 to 8"},
	} {
		got := strings.Join(incompatibleChanges(sampleWith(t), sampleWith(t, c.old, c.now), dependencies), "\n")
		if !strings.Contains(got, c.want) {
			t.Errorf("%q for %q: got %q, want %q", c.now, c.old, got, c.want)
		}
	}
}

func TestCompatibleChangesAreNotReported(t *testing.T) {
	dependencies := compiledDependencies(t)
	for name, oldNew := range map[string][]string{
		"a new field":                      {"Agent string", "Agent, Extra string"},
		"an unexported field":              {"secret", "renamed"},
		"a type that no user can reach":    {"Unused", "Renamed", "Spare", "Other"},
		"the type of an unexported field":  {"Private", "Renamed", "Unreachable", "Other"},
		"an internal function or constant": {"NewVariable", "Renamed", "Max", "Other"},
		"the name behind an alias":         {"Aliased", "Renamed"},
		"an internal package":              {"m/internal/deep", "m/internal/moved"},
		"a renamed type with an alias":     {"type Peer struct", "type Peer = Node\ntype Node struct"},
	} {
		if got := incompatibleChanges(sampleWith(t), sampleWith(t, oldNew...), dependencies); len(got) > 0 {
			t.Errorf("%s: %q", name, got)
		}
	}
}

func TestReplaceRecordingRefusesBreak(t *testing.T) {
	dir := t.TempDir()
	writeRecording(t, filepath.Join(dir, "1"+recordingSuffix), sampleWith(t))
	if err := replaceRecording(t, dir, "2", sampleWith(t, "Agent string", "Agent, Extra string")); err != nil {
		t.Fatal(err)
	}
	if err := replaceRecording(t, dir, "3", sampleWith(t)); err == nil || !strings.Contains(err.Error(), "Extra: removed") {
		t.Errorf("a release without the field Extra: got %v", err)
	}
	if file, _ := readRecording(t, dir); filepath.Base(file) != "2"+recordingSuffix {
		t.Errorf("the recording is %s, want that of release 2", file)
	}
}
