package main

import (
	"bytes"
	_ "embed" // needed to embed bytePoints
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

//go:embed bytepoints.go.txt
var bytePoints []byte

// ellipticStub stands in for crypto/elliptic, of which secp256k1 needs only this type. The real package would add an
// incompressible table of 88 kB for the curve P-256.
const ellipticStub = `package elliptic

import "math/big"

type CurveParams struct {
	P, N, B, Gx, Gy *big.Int
	BitSize         int
	Name            string
}
`

// module is a dependency from which the build removes code that the simulator does not use.
type module struct {
	path    string
	unused  []string          // packages whose imports are removed, along with the declarations that use them
	replace map[string][]byte // replacements for files, by path; nil removes the file
	stubs   map[string]string // the source of packages that are imported instead of the given ones
}

var slimmed = []module{
	{path: "github.com/holiman/uint256", unused: []string{"database/sql", "database/sql/driver"}},
	{path: "github.com/decred/dcrd/dcrec/secp256k1/v4", unused: []string{"crypto/ecdsa"}, replace: map[string][]byte{
		"loadprecomputed.go": bytePoints, "compressedbytepoints.go": nil,
	}, stubs: map[string]string{"crypto/elliptic": ellipticStub}},
}

// slim writes reduced copies of the modules in slimmed to dir. It also writes a go.mod file there that replaces the
// original modules with the copies, and returns its path. The path of dir is compiled into the program, so it must be
// the same for every build.
func slim(dir string) (modfile string, err error) {
	mod, err := os.ReadFile("go.mod")
	if err != nil {
		return "", err
	}
	for _, m := range slimmed {
		to := dir + "/" + path.Base(path.Dir(m.path)+"-"+path.Base(m.path))
		if err := m.downloadAndCopy(to); err != nil {
			return "", fmt.Errorf("%s: %w", m.path, err)
		}
		mod = fmt.Appendf(mod, "\nreplace %s => ./%s\n", m.path, to)
	}
	sum, err := os.ReadFile("go.sum")
	if err != nil {
		return "", err
	}
	modfile = filepath.Join(dir, "go.mod")
	return modfile, errors.Join(os.WriteFile(modfile, mod, 0o644), os.WriteFile(filepath.Join(dir, "go.sum"), sum, 0o644))
}

func (m *module) downloadAndCopy(to string) error {
	answer, err := exec.Command("go", "mod", "download", "-json", m.path).Output()
	if err != nil {
		return fmt.Errorf("go mod download: %w: %s", err, answer)
	}
	var from struct{ Dir string }
	if err := json.Unmarshal(answer, &from); err != nil {
		return err
	}
	for name, source := range m.stubs {
		dir := filepath.Join(to, name)
		if err := errors.Join(os.MkdirAll(dir, 0o755), os.WriteFile(filepath.Join(dir, "stub.go"), []byte(source), 0o644)); err != nil {
			return err
		}
	}
	files := os.DirFS(from.Dir)
	return fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return errors.Join(err, os.MkdirAll(filepath.Join(to, name), 0o755))
		}
		source, replaced := m.replace[name]
		if !replaced {
			source, err = fs.ReadFile(files, name)
		}
		if err != nil || source == nil || strings.HasSuffix(name, "_test.go") {
			return err
		}
		if path.Ext(name) == ".go" {
			if source, err = without(source, m.unused); err != nil {
				return err
			}
			for name := range m.stubs {
				source = bytes.ReplaceAll(source, []byte(strconv.Quote(name)), []byte(strconv.Quote(m.path+"/"+name)))
			}
		}
		return os.WriteFile(filepath.Join(to, name), source, 0o644)
	})
}

// without(source, imports) removes the given imports from a source file, along with the declarations that use them.
func without(source []byte, imports []string) ([]byte, error) {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, "", source, parser.SkipObjectResolution|parser.ParseComments)
	if err != nil {
		return nil, err
	}
	names := map[string]bool{}
	for _, i := range file.Imports {
		if name, err := strconv.Unquote(i.Path.Value); err == nil && slices.Contains(imports, name) {
			names[path.Base(name)] = true
		}
	}
	if len(names) == 0 {
		return source, nil
	}
	unused := func(n ast.Node) (found bool) {
		ast.Inspect(n, func(n ast.Node) bool {
			if i, ok := n.(*ast.ImportSpec); ok {
				name, _ := strconv.Unquote(i.Path.Value)
				found = found || slices.Contains(imports, name)
			}
			if s, ok := n.(*ast.SelectorExpr); ok {
				x, named := s.X.(*ast.Ident)
				found = found || named && names[x.Name]
			}
			return !found
		})
		return found
	}
	file.Decls = slices.DeleteFunc(file.Decls, func(d ast.Decl) bool {
		if g, ok := d.(*ast.GenDecl); ok {
			g.Specs = slices.DeleteFunc(g.Specs, func(s ast.Spec) bool { return unused(s) })
			return len(g.Specs) == 0
		}
		return unused(d)
	})
	file.Comments = nil // remove all comments, because those of removed declarations would be printed in the wrong places
	var out bytes.Buffer
	err = format.Node(&out, files, file)
	return out.Bytes(), err
}
