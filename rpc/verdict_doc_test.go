package rpc

import (
	"reflect"
	"strings"
	"testing"

	"cairn/converge/verdict"
	"cairn/test/testfile"
)

// go doc does not follow an alias of an internal type, so the alias's comment must describe the type.
func TestVerdictCommentNamesAllFieldsAndOutcomes(t *testing.T) {
	comment, _, _ := strings.Cut(testfile.Text(t, "verdict.go"), "\ntype Verdict ")
	want := []string{verdict.Final, verdict.Confirmed, verdict.NotYet, verdict.RuledOut}
	for field := range reflect.TypeFor[Verdict]().Fields() {
		want = append(want, " "+field.Name+" ")
	}
	for _, name := range want {
		if !strings.Contains(comment, name) {
			t.Errorf("the comment on Verdict in verdict.go lacks %q", name)
		}
	}
}
