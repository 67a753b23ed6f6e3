package api_test

import (
	"bytes"
	"encoding/json"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/printer"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
)

// A source contains the declarations of a module's importable packages, and of the internal ones that they import.
// Each file's name begins with its import path.
type source []txtar.File

// A listedPackage is an object that go list prints.
type listedPackage struct {
	Name, ImportPath, Dir, Export string
	GoFiles, Deps                 []string
}

// goList lists the packages of the module in dir.
func goList(t *testing.T, dir string, flags ...string) (packages []listedPackage) {
	t.Helper()
	var stderr bytes.Buffer
	c := exec.CommandContext(t.Context(), "go", slices.Concat([]string{"list"}, flags, []string{"./..."})...)
	c.Dir = dir
	c.Stderr = &stderr
	out, err := c.Output()
	if err != nil {
		t.Fatalf("go list: %v\n%s", err, &stderr)
	}
	for decoder := json.NewDecoder(bytes.NewReader(out)); decoder.More(); {
		var p listedPackage
		if err := decoder.Decode(&p); err != nil {
			t.Fatalf("go list: %v", err)
		}
		packages = append(packages, p)
	}
	return packages
}

func isInternal(importPath string) bool { return strings.Contains(importPath+"/", "/internal/") }

// sourceIn reads the module in dir.
func sourceIn(t *testing.T, dir string) (s source) {
	t.Helper()
	packages := goList(t, dir, "-json=Name,ImportPath,Dir,GoFiles,Deps")
	needed := map[string]bool{}
	for _, p := range packages {
		if p.Name == "main" || isInternal(p.ImportPath) {
			continue
		}
		for _, importPath := range append(p.Deps, p.ImportPath) {
			needed[importPath] = true
		}
	}
	for _, p := range packages {
		if !needed[p.ImportPath] {
			continue
		}
		for _, file := range p.GoFiles {
			s = append(s, txtar.File{Name: p.ImportPath + "/" + file, Data: withoutBodies(t, filepath.Join(p.Dir, file))})
		}
	}
	return s
}

// withoutBodies returns the source of a Go file without comments and function bodies.
func withoutBodies(t *testing.T, name string) []byte {
	t.Helper()
	positions := token.NewFileSet()
	file := must(parser.ParseFile(positions, name, nil, parser.SkipObjectResolution))
	for _, decl := range file.Decls {
		if function, ok := decl.(*ast.FuncDecl); ok {
			function.Body = nil
		}
	}
	var text bytes.Buffer
	if err := printer.Fprint(&text, positions, file); err != nil {
		t.Fatal(err)
	}
	return text.Bytes()
}

// compiledDependencies imports the packages that this tree depends on from the build cache.
func compiledDependencies(t *testing.T) types.Importer {
	exports := map[string]string{}
	for _, p := range goList(t, thisTree, "-export", "-deps", "-json=ImportPath,Export") {
		exports[p.ImportPath] = p.Export
	}
	return importer.ForCompiler(token.NewFileSet(), "gc", func(importPath string) (io.ReadCloser, error) {
		return os.Open(exports[importPath])
	})
}

// A module type-checks the packages of one source against each other. Only other modules come from dependencies, so
// an alias in an old source means what it meant in that release.
type module struct {
	positions    *token.FileSet
	files        map[string][]*ast.File // by import path
	checked      map[string]*types.Package
	dependencies types.Importer
}

func newModule(s source, dependencies types.Importer) *module {
	m := &module{
		positions:    token.NewFileSet(),
		files:        map[string][]*ast.File{},
		checked:      map[string]*types.Package{},
		dependencies: dependencies,
	}
	for _, file := range s {
		importPath := path.Dir(file.Name)
		parsed := must(parser.ParseFile(m.positions, file.Name, file.Data, parser.SkipObjectResolution))
		m.files[importPath] = append(m.files[importPath], parsed)
	}
	return m
}

func (m *module) contains(importPath string) bool { return m.files[importPath] != nil }

// Import implements types.Importer.
func (m *module) Import(importPath string) (*types.Package, error) {
	if !m.contains(importPath) {
		return m.dependencies.Import(importPath)
	}
	if m.checked[importPath] == nil {
		// Type errors are expected if a dependency was replaced. If one affects the API, apidiff reports an invalid type.
		config := types.Config{Importer: m, IgnoreFuncBodies: true, Error: func(error) {}}
		m.checked[importPath], _ = config.Check(importPath, m.positions, m.files[importPath], nil)
	}
	return m.checked[importPath], nil
}
