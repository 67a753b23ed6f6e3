package docs_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"regexp"
	"strings"
	"testing"
)

const readingPage = "docs/reading.md"

var (
	// mention matches a Go name with a capital letter, and the file that follows it, also after a second name.
	mention = regexp.MustCompile("`([a-zA-Z.]*[A-Z.][a-zA-Z]*)`(?: and `([a-zA-Z.]+)`)?(?: in `([a-z0-9/_]+\\.go)`)?")
	anyFile = regexp.MustCompile("(?m)(?:`|^--- )([a-z0-9/_]+\\.go)")
)

// declared returns the functions, methods and types of a file. Methods have the form Type.Method.
func declared(t *testing.T, name string) map[string]bool {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), name, read(t, name), parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	names := map[string]bool{}
	for n := range ast.Preorder(file) {
		switch n := n.(type) {
		case *ast.TypeSpec:
			names[n.Name.Name] = true
		case *ast.FuncDecl:
			receiver := ""
			if n.Recv != nil {
				receiver = strings.TrimPrefix(types.ExprString(n.Recv.List[0].Type), "*") + "."
			}
			names[receiver+n.Name.Name] = true
		}
	}
	return names
}

// A name without a file may be in any file that the page names.
func TestReadingPageNamesFunctionsThatExist(t *testing.T) {
	text := read(t, readingPage)
	byFile := map[string]map[string]bool{"": {"node.Node": declared(t, "node/node.go")["Node"]}}
	for _, file := range anyFile.FindAllStringSubmatch(text, -1) {
		byFile[file[1]] = declared(t, file[1])
		for name := range byFile[file[1]] {
			byFile[""][name] = true
		}
	}
	mentions := mention.FindAllStringSubmatch(text, -1)
	if len(mentions) < 30 {
		t.Errorf("only %d names were found", len(mentions))
	}
	for _, m := range mentions {
		if names := byFile[m[3]]; !names[m[1]] || m[2] != "" && !names[m[2]] {
			t.Errorf("%s: there is no %s", readingPage, m[0])
		}
	}
}
