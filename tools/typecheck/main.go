// Typecheck checks the types of all packages below the current directory and of their tests, for GOOS and GOARCH.
// Unlike go build and go vet, it compiles no dependencies, and checks only their declarations.
package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

func main() {
	dir, err := os.Getwd()
	if err != nil {
		log.Fatal(err)
	}
	list, err := tree(dir).load()
	if err != nil {
		log.Fatal(err)
	}
	if packages.PrintErrors(list) > 0 {
		os.Exit(1)
	}
}

// A tree is the absolute path of a module's folder.
type tree string

// load type-checks the tree's packages.
func (t tree) load() ([]*packages.Package, error) {
	// With these fields, go/packages reads all dependencies from source.
	mode := packages.NeedName | packages.NeedImports | packages.NeedDeps | packages.NeedTypes | packages.NeedSyntax
	list, err := packages.Load(&packages.Config{Mode: mode, Dir: string(t), Tests: true, ParseFile: t.parse}, "./...")
	for p := range packages.Postorder(list) {
		t.dropUnusedImportErrors(p)
	}
	return list, err
}

func (t tree) contains(file string) bool {
	return strings.HasPrefix(file, string(t)+string(filepath.Separator))
}

// parse parses a file. Outside the tree, it replaces each function's body with an endless loop, which needs no return.
func (t tree) parse(files *token.FileSet, name string, source []byte) (*ast.File, error) {
	file, err := parser.ParseFile(files, name, source, parser.SkipObjectResolution)
	if err != nil || t.contains(name) {
		return file, err
	}
	for _, decl := range file.Decls {
		if function, ok := decl.(*ast.FuncDecl); ok && function.Body != nil {
			function.Body.List = []ast.Stmt{&ast.ForStmt{Body: &ast.BlockStmt{}}}
		}
	}
	return file, nil
}

// dropUnusedImportErrors removes the soft errors of a dependency, which arise because only its bodies used an import.
func (t tree) dropUnusedImportErrors(p *packages.Package) {
	soft := map[string]bool{} // by position
	for _, e := range p.TypeErrors {
		position := e.Fset.Position(e.Pos)
		soft[position.String()] = e.Soft && !t.contains(position.Filename)
	}
	p.Errors = slices.DeleteFunc(p.Errors, func(e packages.Error) bool { return soft[e.Pos] })
}
