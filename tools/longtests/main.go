// Longtests finds the tests below the current directory that do less under `go test -short`, so that `make test-long`
// repeats only those. It prints a pattern for -run, followed by their packages.
//
// It follows names without resolving types, so it may select a test needlessly.
package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
)

// shortened lists the functions whose behaviour depends on -short.
var shortened = []string{"testing.Short", "rapid.Check", "rapid.MakeCheck", "testscript.Run"}

var testName = regexp.MustCompile(`^(Test|Fuzz|Example)([^a-z]|$)`)

func main() {
	selection, err := selectTests(os.DirFS("."))
	if err != nil {
		fmt.Fprintln(os.Stderr, "longtests:", err)
		os.Exit(1)
	}
	fmt.Println(selection)
}

// A set is a set of names. A selector such as testing.Short adds "testing.Short", "testing." and its two identifiers.
type set map[string]bool

// A folder maps each top-level name that its Go files declare to the names that the declaration uses.
type folder map[string]set

func selectTests(tree fs.FS) (string, error) {
	folders, err := parse(tree)
	if err != nil {
		return "", err
	}
	causes := slices.Clone(shortened)
	for dir, f := range folders {
		// Any use of a helper package counts if some part of that package depends on -short.
		if isHelper(dir) && len(f.dependents(shortened)) > 0 {
			causes = append(causes, path.Base(dir)+".")
		}
	}
	tests, packages := set{}, set{}
	for dir, f := range folders {
		dependents := f.dependents(causes)
		all := dependents["TestMain"] || dependents["init"]
		for name := range f {
			if testName.MatchString(name) && name != "TestMain" && (all || dependents[name]) {
				tests[name], packages["./"+dir] = true, true
			}
		}
	}
	if len(tests) == 0 {
		return "", errors.New("no test depends on -short: run this in the root of the repository")
	}
	return fmt.Sprintf("^(%s)$ %s", tests.join("|"), packages.join(" ")), nil
}

func (s set) join(separator string) string {
	return strings.Join(slices.Sorted(maps.Keys(s)), separator)
}

// isHelper reports whether a folder holds test helpers, as chain/chaintest does.
func isHelper(dir string) bool { return strings.HasSuffix(dir, "test") }

// dependents returns the declarations that use one of the causes, directly or through other declarations.
func (f folder) dependents(causes []string) set {
	found := set{}
	for queue := slices.Clone(causes); len(queue) > 0; queue = queue[1:] {
		for name, uses := range f {
			if uses[queue[0]] && !found[name] {
				found[name] = true
				queue = append(queue, name)
			}
		}
	}
	return found
}

// parse reads the tests and test helpers of the module at the root of tree.
func parse(tree fs.FS) (map[string]folder, error) {
	folders := map[string]folder{}
	return folders, fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		dir := path.Dir(name)
		switch {
		case err != nil:
			return err
		case entry.IsDir() && name != "." && outsideModule(tree, name):
			return fs.SkipDir
		case !strings.HasSuffix(name, "_test.go") && !(isHelper(dir) && strings.HasSuffix(name, ".go")):
			return nil
		}
		source, err := fs.ReadFile(tree, name)
		if err != nil {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		if folders[dir] == nil {
			folders[dir] = folder{}
		}
		folders[dir].addFile(file)
		return nil
	})
}

// outsideModule reports whether the pattern ./... skips a folder.
func outsideModule(tree fs.FS, dir string) bool {
	_, err := fs.Stat(tree, path.Join(dir, "go.mod"))
	base := path.Base(dir)
	return err == nil || base == "testdata" || base == "node_modules" || base[0] == '.' || base[0] == '_'
}

func (f folder) addFile(file *ast.File) {
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			f.add(n.Name.Name, n)
			return false
		case *ast.ValueSpec:
			for _, name := range n.Names {
				f.add(name.Name, n)
			}
			return false
		}
		return true
	})
}

// add records the names that a declaration uses. Methods of the same name share an entry.
func (f folder) add(name string, declaration ast.Node) {
	if f[name] == nil {
		f[name] = set{}
	}
	ast.Inspect(declaration, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.Ident:
			f[name][n.Name] = true
		case *ast.SelectorExpr:
			if x, ok := n.X.(*ast.Ident); ok {
				f[name][x.Name+"."], f[name][x.Name+"."+n.Sel.Name] = true, true
			}
		}
		return true
	})
}
