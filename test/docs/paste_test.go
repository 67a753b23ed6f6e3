package docs_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	block = regexp.MustCompile("(?ms)^ *```(\\w*)\n(.*?)^ *```")
	// notTyped matches here-documents and quoted text, in which # is data.
	notTyped  = regexp.MustCompile(`(?s)<<'?END'?\n.*?\nEND\n|<<'?EOF'?\n.*?\nEOF\n|'[^'\n]*'|"[^"\n]*"`)
	shellLine = regexp.MustCompile(`(?m)^(\$ |cairn |make |go |sudo |docker |curl |export |[A-Z_]+=)`)
	comment   = regexp.MustCompile(`(?m)^(.*[ \t])?#.*$`)
)

// In an interactive zsh, the shell of macOS, # starts no comment.
func TestCommandBlocksHaveNoComments(t *testing.T) {
	for name, text := range documents(t) {
		for _, match := range block.FindAllStringSubmatch(text, -1) {
			language, typed := match[1], notTyped.ReplaceAllString(match[2], "")
			for _, line := range comment.FindAllString(typed, -1) {
				isCommand := language == "console" && strings.HasPrefix(line, "$ ")
				if isCommand || language == "sh" || language == "" && shellLine.MatchString(typed) {
					t.Errorf("%s: move the comment out of the block: %s", name, line)
				}
			}
		}
	}
}

// pause matches a line that only sleeps, unlike a loop that sleeps between two tries.
var pause = regexp.MustCompile(`(?m)^(\$ )?sleep .*$`)

// No pause is long enough on every computer.
func TestCommandBlocksDoNotSleep(t *testing.T) {
	for name, text := range documents(t) {
		for _, line := range pause.FindAllString(text, -1) {
			t.Errorf("%s: wait for the result instead of `%s`", name, line)
		}
	}
}

var export = regexp.MustCompile(`(?m)^(?:\w*\$ )?export (CAIRN_\w+)=`)

// singleRecipes lists the pages whose sections all share their nodes.
var singleRecipes = []string{"docs/program.md", "docs/classroom.md", "docs/friends.md"}

// A variable that stays set sends the reader's later commands to another network. The nodes must stop first, because
// the variable selects them.
func TestRecipesStopTheirNodesAndUnsetTheirVariables(t *testing.T) {
	for name, text := range documents(t) {
		for _, at := range export.FindAllStringSubmatchIndex(text, -1) {
			variable, rest := text[at[2]:at[3]], text[at[1]:]
			if !slices.Contains(singleRecipes, name) {
				rest, _, _ = strings.Cut(rest, "\n## ")
			}
			recipe, _, unsets := strings.Cut(rest, "unset "+variable)
			if !unsets || !strings.Contains(recipe, "cairn node stop --all") {
				t.Errorf("%s: a recipe exports %s, but does not end with `cairn node stop --all` and `unset`", name, variable)
			}
		}
	}
}
