package layers_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"
)

const (
	module    = "cairn"
	tableFile = "test/layers/table_test.go"
	// maxLines is the maximum length of a function, from the keyword func to the closing brace.
	maxLines = 60
	// maxColumns is the maximum length of a line. A tab counts as one column.
	maxColumns = 140
	// maxCommentColumns is the maximum length of a line that contains only a comment.
	maxCommentColumns = 120
)

func TestSourceCodeObeysLayerRules(t *testing.T) {
	for _, violation := range walk(t, "../..") {
		t.Error(violation)
	}
}

// walk checks every Go file below root, except in nested modules, test data and hidden folders. It returns the
// violations.
func walk(t *testing.T, root string) (violations []string) {
	t.Helper()
	err := filepath.WalkDir(root, func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() {
			return skip(root, name)
		}
		if !strings.HasSuffix(name, ".go") {
			return nil
		}
		source, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		inside, err := filepath.Rel(root, name)
		if err != nil {
			return err
		}
		violations = append(violations, inspect(filepath.ToSlash(inside), string(source))...)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return violations
}

func skip(root, folder string) error {
	if folder == root {
		return nil
	}
	base := filepath.Base(folder)
	if base == "testdata" || base == "vendor" || base == "node_modules" || strings.HasPrefix(base, ".") || strings.HasPrefix(base, "_") {
		return fs.SkipDir
	}
	if _, err := os.Stat(filepath.Join(folder, "go.mod")); err == nil && inModules(root, folder) {
		return fs.SkipDir
	}
	return nil
}

func inModules(root, folder string) bool {
	inside, err := filepath.Rel(root, folder)
	_, known := modules[filepath.ToSlash(inside)]
	return err == nil && known
}

// rowOf returns the row of a folder: the longest one that contains it.
func rowOf(folder string) (found row, known bool) {
	for _, r := range table {
		if under(folder, r.dir) && len(r.dir) >= len(found.dir) {
			found, known = r, true
		}
	}
	return found, known
}

func topFolder(folder string) string {
	top, _, _ := strings.Cut(folder, "/")
	return top
}

// under reports whether name is folder or is inside it.
func under(name, folder string) bool {
	return name == folder || strings.HasPrefix(name, folder+"/")
}

// forTests reports whether a folder holds test helpers, as chain/chaintest and cmd/internal/cmdtest do.
func forTests(folder string) bool {
	return strings.HasPrefix(folder, testHelpers) || path.Base(folder) == path.Base(strings.TrimSuffix(path.Dir(folder), "/internal"))+"test"
}

// match returns the key that permits the import of name, or "" if there is none.
func (rs reasons) match(name string) string {
	longest := ""
	for permitted := range rs {
		if under(name, permitted) && len(permitted) > len(longest) {
			longest = permitted
		}
	}
	return longest
}

// A source is a file that is being checked.
type source struct {
	row        row
	folder     string // relative to the root
	file       *ast.File
	files      *token.FileSet
	violations []string
}

// inspect returns the violations of one file, whose name is relative to the root.
func inspect(name, text string) []string {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, name, text, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return []string{err.Error()}
	}
	folder := path.Dir(name)
	test := strings.HasSuffix(name, "_test.go") || forTests(folder)
	if folder == "." {
		return []string{name + ": the root holds no Go files"}
	}
	r, known := rowOf(folder)
	if !known && len(file.Decls) > 0 { // a folder that only groups packages has nothing but its comment
		return []string{fmt.Sprintf("%s: the package %s is in no layer: add it to %s", name, folder, tableFile)}
	}
	s := &source{row: r, folder: folder, file: file, files: files}
	s.imports(test)
	if !ast.IsGenerated(file) {
		s.layout(text)
	}
	if !strings.HasSuffix(name, "_test.go") && !ast.IsGenerated(file) {
		s.lengths()
	}
	if test {
		return s.violations
	}
	s.trustedDecoding()
	s.globs()
	if r.pure && !generator(file) {
		s.purity()
	}
	return s.violations
}

func (s *source) violation(at token.Pos, format string, args ...any) {
	where := s.files.Position(at)
	s.violations = append(s.violations, fmt.Sprintf("%s:%d: %s", where.Filename, where.Line, fmt.Sprintf(format, args...)))
}

// generator reports whether the file is a program for `go generate`, and so not part of its package.
func generator(file *ast.File) bool {
	for _, group := range file.Comments {
		for _, comment := range group.List {
			if comment.Pos() < file.Package && comment.Text == "//go:build ignore" {
				return true
			}
		}
	}
	return false
}

// imported returns the path of an import.
func imported(spec *ast.ImportSpec) string {
	name, err := strconv.Unquote(spec.Path.Value)
	if err != nil {
		panic(err) // the parser has accepted it
	}
	return name
}

func (s *source) imports(test bool) {
	upward := test && strings.HasSuffix(s.file.Name.Name, "_test")
	for _, spec := range s.file.Imports {
		name := imported(spec)
		dir, isInternal := strings.CutPrefix(name, module+"/")
		switch {
		case name == "C":
			s.violation(spec.Pos(), "%s imports C: cairn builds without a C compiler", s.folder)
		case name == module:
			s.violation(spec.Pos(), "the root holds no Go files")
		case isInternal && !upward:
			s.internal(spec, dir, test)
		case !isInternal && strings.Contains(strings.Split(name, "/")[0], "."):
			s.external(spec, name, test)
		}
	}
}

// internal checks an import from this module.
func (s *source) internal(spec *ast.ImportSpec, name string, test bool) {
	target, known := rowOf(name)
	switch {
	case !known:
		s.violation(spec.Pos(), "%s is in no layer: add it to %s", name, tableFile)
	case !test && forTests(name):
		s.violation(spec.Pos(), "%s imports %s, which is for tests", s.folder, name)
	case !test && floorViolation(s.folder, name) != "":
		s.violation(spec.Pos(), "%s imports %s: %s", s.folder, name, floorViolation(s.folder, name))
	case target.dir == s.row.dir && (under(name, s.folder) || forTests(s.folder)):
	case target.dir == s.row.dir:
		s.violation(spec.Pos(), "%s imports %s: a subpackage never imports its parent or a sibling", s.folder, name)
	case target.layer == commandLayer && !test && s.folder != "cmd/cairn":
		s.violation(spec.Pos(), "%s imports %s: only cmd/cairn imports a package of commands", s.folder, name)
	case target.layer == commandLayer && s.row.layer == commandLayer: // a test runs other commands
	case target.layer == s.row.layer:
		s.violation(spec.Pos(), "%s imports %s: both are in layer %d", s.folder, name, target.layer)
	case target.layer > s.row.layer:
		s.violation(spec.Pos(), "%s (layer %d) imports %s (layer %d): imports go down", s.folder, s.row.layer, name, target.layer)
	case !test && forbidden[topFolder(s.folder)][target.dir] != "":
		s.violation(spec.Pos(), "%s imports %s: below, but not allowed: %s", s.folder, name, forbidden[topFolder(s.folder)][target.dir])
	}
}

// external checks an import of a third-party package. A test may import what any package may.
func (s *source) external(spec *ast.ImportSpec, name string, test bool) {
	for module, folders := range importers {
		if under(name, module) && (test || slices.ContainsFunc(folders, func(f string) bool { return under(s.folder, f) })) {
			return
		}
	}
	if !test || testTools.match(name) == "" {
		s.violation(spec.Pos(), "%s imports %s: not allowed in %s", s.folder, name, tableFile)
	}
}

// globs rejects filepath.Glob, which would read a user's folder such as "Course [2027]" as part of the pattern.
func (s *source) globs() {
	names := s.names()
	ast.Inspect(s.file, func(n ast.Node) bool {
		if n, ok := n.(*ast.SelectorExpr); ok && names[text(n.X)] == "path/filepath" && n.Sel.Name == "Glob" {
			s.violation(n.Pos(), "filepath.Glob takes the folder for a pattern: use fs.Glob with os.DirFS")
		}
		return true
	})
}

// trustedDecoding checks that only stores call chain.DecodeTrusted…, which returns a checked block without verifying
// its signatures. A store reads only blocks that were checked before it wrote them. lab/sim stores the simulated nodes'
// blocks.
func (s *source) trustedDecoding() {
	if s.row.dir == "store" || s.row.dir == "lab/sim" {
		return
	}
	trusted := func(name string) bool { return strings.HasPrefix(name, "DecodeTrusted") }
	names := s.names()
	ast.Inspect(s.file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			return s.folder != "chain" || !trusted(n.Name.Name) // these functions may call each other
		case *ast.SelectorExpr:
			if names[text(n.X)] == module+"/chain" && trusted(n.Sel.Name) {
				s.violation(n.Pos(), "chain.%s is for stores only", n.Sel.Name)
			}
		case *ast.CallExpr:
			if s.folder == "chain" && trusted(text(n.Fun)) {
				s.violation(n.Pos(), "%s is for stores only", text(n.Fun))
			}
		case *ast.ImportSpec:
			if n.Name != nil && n.Name.Name == "." && imported(n) == module+"/chain" {
				s.violation(n.Pos(), "a dot import hides calls of chain.DecodeTrusted")
			}
		}
		return true
	})
}

// layout rejects long lines, except inside a raw string of several lines, and statements hidden in an if header.
func (s *source) layout(content string) {
	verbatim := map[int]bool{}
	ast.Inspect(s.file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.BasicLit:
			for line := s.files.Position(n.Pos()).Line + 1; line < s.files.Position(n.End()).Line; line++ {
				verbatim[line] = true
			}
		case *ast.IfStmt:
			if n.Init != nil && !tests(n.Cond, n.Init) {
				s.violation(n.Pos(), "the condition does not test the statement in the header: give the statement its own line")
			}
		}
		return true
	})
	for i, line := range strings.Split(content, "\n") {
		limit := maxColumns
		if strings.HasPrefix(strings.TrimSpace(line), "// ") { // a directive has no space, and cannot be wrapped
			limit = maxCommentColumns
		}
		if columns := utf8.RuneCountInString(line); columns > limit && !verbatim[i+1] {
			s.violation(s.files.File(s.file.Pos()).LineStart(i+1), "%d columns, more than the limit of %d", columns, limit)
		}
	}
}

// tests reports whether condition uses a value that statement assigns.
func tests(condition ast.Expr, statement ast.Stmt) bool {
	var assigned []ast.Expr
	switch statement := statement.(type) {
	case *ast.AssignStmt:
		assigned = statement.Lhs
	case *ast.IncDecStmt:
		assigned = []ast.Expr{statement.X}
	}
	for n := range ast.Preorder(condition) {
		used, ok := n.(ast.Expr)
		if ok && slices.ContainsFunc(assigned, func(e ast.Expr) bool { return types.ExprString(e) == types.ExprString(used) }) {
			return true
		}
	}
	return false
}

func (s *source) lengths() {
	for _, decl := range s.file.Decls {
		switch decl := decl.(type) {
		case *ast.FuncDecl:
			s.length(decl, decl.Name.Name)
		case *ast.GenDecl:
			ast.Inspect(decl, func(n ast.Node) bool {
				if literal, ok := n.(*ast.FuncLit); ok {
					s.length(literal, "a function literal")
				}
				return true
			})
		}
	}
}

func (s *source) length(n ast.Node, name string) {
	lines := s.files.Position(n.End()).Line - s.files.Position(n.Pos()).Line + 1
	if lines > maxLines {
		s.violation(n.Pos(), "%s has %d lines, more than the limit of %d", name, lines, maxLines)
	}
}

// impure lists the packages, with their subpackages, that a pure package must not import.
var impure = []string{
	"context", "crypto/rand", "hash/maphash", "log", "net", "os", "plugin", "runtime", "sync",
	"syscall", "testing", "unsafe",
}

// globalRandom matches the functions that draw from the global source.
var globalRandom = regexp.MustCompile(`^((Exp|Norm)?Float\d+|(Int|Uint)\d*[nN]?|N|Perm|Read|Seed|Shuffle)$`)

// impureNames matches the names that a pure package must not use, by package.
var impureNames = map[string]*regexp.Regexp{
	"fmt":          regexp.MustCompile(`^(Print|Scan)`),
	"math/rand":    globalRandom,
	"math/rand/v2": globalRandom,
	"time":         regexp.MustCompile(`^(After|AfterFunc|LoadLocation|Local|NewTicker|NewTimer|Now|Since|Sleep|Tick|Until)$`),
}

// bounds matches the only names of package math that integer code may use.
var bounds = regexp.MustCompile(`^(Max|Min)(Int|Uint)[0-9]*$`)

func (s *source) purity() {
	for _, spec := range s.file.Imports {
		s.pureImport(spec)
	}
	names := s.names()
	ast.Inspect(s.file, func(n ast.Node) bool {
		s.concurrency(n)
		if selector, ok := n.(*ast.SelectorExpr); ok {
			s.selector(selector, names[text(selector.X)])
		}
		if floats[s.row.dir] == "" {
			s.float(n)
		}
		return true
	})
}

func (s *source) pureImport(spec *ast.ImportSpec) {
	name := imported(spec)
	for _, forbidden := range impure {
		if under(name, forbidden) && name != "net/netip" { // it does no I/O
			s.violation(spec.Pos(), "pure %s imports %s", s.folder, name)
		}
	}
	if spec.Name != nil && spec.Name.Name == "." {
		s.violation(spec.Pos(), "pure %s hides %s in a dot import", s.folder, name)
	}
	if name == "math/cmplx" && floats[s.row.dir] == "" {
		s.violation(spec.Pos(), "pure %s imports %s: integers only", s.folder, name)
	}
}

func (s *source) concurrency(n ast.Node) {
	switch n := n.(type) {
	case *ast.GoStmt:
		s.violation(n.Pos(), "pure %s starts a goroutine", s.folder)
	case *ast.SelectStmt:
		s.violation(n.Pos(), "pure %s selects", s.folder)
	case *ast.ChanType:
		s.violation(n.Pos(), "pure %s has a channel", s.folder)
	case *ast.SendStmt:
		s.violation(n.Pos(), "pure %s sends on a channel", s.folder)
	case *ast.UnaryExpr:
		if n.Op == token.ARROW {
			s.violation(n.Pos(), "pure %s receives from a channel", s.folder)
		}
	case *ast.CallExpr:
		if name := text(n.Fun); name == "print" || name == "println" {
			s.violation(n.Pos(), "pure %s prints", s.folder)
		}
	}
}

// selector checks from.name, where from is the path of an import, or "" for anything else.
func (s *source) selector(n *ast.SelectorExpr, from string) {
	if forbidden := impureNames[from]; forbidden != nil && forbidden.MatchString(n.Sel.Name) {
		s.violation(n.Pos(), "pure %s uses %s.%s", s.folder, from, n.Sel.Name)
	}
	if floats[s.row.dir] != "" {
		return
	}
	if from == "math" && !bounds.MatchString(n.Sel.Name) || strings.Contains(n.Sel.Name, "Float") {
		s.violation(n.Pos(), "pure %s uses %s: integers only", s.folder, n.Sel.Name)
	}
}

func (s *source) float(n ast.Node) {
	switch n := n.(type) {
	case *ast.Ident:
		switch n.Name {
		case "float32", "float64", "complex64", "complex128":
			s.violation(n.Pos(), "pure %s uses %s: integers only", s.folder, n.Name)
		}
	case *ast.BasicLit:
		if n.Kind == token.FLOAT || n.Kind == token.IMAG {
			s.violation(n.Pos(), "pure %s uses %s: integers only", s.folder, n.Value)
		}
	}
}

// version matches the major version at the end of an import path, which is not the package's name.
var version = regexp.MustCompile(`^v[0-9]+$`)

// names maps the local name of each import to its path.
func (s *source) names() map[string]string {
	names := map[string]string{}
	for _, spec := range s.file.Imports {
		name := imported(spec)
		called := path.Base(name)
		if version.MatchString(called) {
			called = path.Base(path.Dir(name))
		}
		if spec.Name != nil {
			called = spec.Name.Name
		}
		names[called] = name
	}
	return names
}

// text returns the name of an identifier, or "" for any other expression.
func text(n ast.Expr) string {
	if ident, ok := n.(*ast.Ident); ok {
		return ident.Name
	}
	return ""
}
