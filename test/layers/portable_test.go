package layers_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// Linux and Wine allow these calls, so no other test notices that they fail on Windows.
func TestCodeAvoidsFileCallsThatFailOnWindows(t *testing.T) {
	const root = "../.."
	files := token.NewFileSet()
	folders := map[string][]*ast.File{}
	err := filepath.WalkDir(root, func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir():
			return skip(root, name)
		case !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go"):
			return nil
		}
		file, err := parser.ParseFile(files, name, nil, parser.SkipObjectResolution)
		folders[filepath.Dir(name)] = append(folders[filepath.Dir(name)], file)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, folder := range folders {
		for at, advice := range unportableCalls(folder) {
			t.Errorf("%v: %s", files.Position(at), advice)
		}
	}
}

// unportableCalls returns advice for each place in a package's files that would fail on Windows. It knows no types, so
// it suspects every method Truncate in a package that opens a file for appending, unless the argument names a time.
func unportableCalls(files []*ast.File) map[token.Pos]string {
	appends := slices.ContainsFunc(files, opensForAppending)
	found := map[token.Pos]string{}
	for _, file := range files {
		for n := range ast.Preorder(file) {
			switch n := n.(type) {
			case *ast.SelectorExpr:
				if types.ExprString(n) == "os.Rename" && file.Name.Name != "oserr" {
					found[n.Pos()] = "use oserr.Rename, because Windows refuses os.Rename while another program reads a file"
				}
			case *ast.CallExpr:
				if appends && truncatesThroughHandle(n) {
					found[n.Pos()] = "use os.Truncate, because Windows cannot truncate a file through a handle with O_APPEND"
				}
			}
		}
	}
	return found
}

func opensForAppending(file *ast.File) bool {
	for n := range ast.Preorder(file) {
		if name, ok := n.(*ast.Ident); ok && name.Name == "O_APPEND" {
			return true
		}
	}
	return false
}

func truncatesThroughHandle(call *ast.CallExpr) bool {
	method, ok := call.Fun.(*ast.SelectorExpr)
	return ok && method.Sel.Name == "Truncate" && len(call.Args) == 1 && !strings.Contains(types.ExprString(call.Args[0]), "time.")
}

func TestUnportableCallsFindsRenamesAndTruncations(t *testing.T) {
	for statements, want := range map[string]int{
		"os.Rename(a, b)":                            1,
		"rename := os.Rename":                        1,
		"oserr.Rename(a, b)":                         0,
		"open(os.O_APPEND); r.file.Truncate(n)":      1,
		"open(os.O_RDWR); r.file.Truncate(n)":        0,
		"open(os.O_APPEND); os.Truncate(name, n)":    0,
		"open(os.O_APPEND); t.Truncate(time.Second)": 0,
	} {
		file, err := parser.ParseFile(token.NewFileSet(), "", "package p; func f() { "+statements+" }", 0)
		if err != nil {
			t.Fatal(err)
		}
		if got := unportableCalls([]*ast.File{file}); len(got) != want {
			t.Errorf("%s: found %v, want %d", statements, got, want)
		}
	}
}
