package mutation_test

import (
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"cairn/test/testfile"
	"cairn/test/testproc"
)

var termsFlag = flag.Bool("terms", false, "remove each term of each condition of the census and the verdict, and check that a test notices")

// termPackages are the folders whose own tests must notice the removal of each term.
var termPackages = []string{"converge/census", "converge/verdict"}

// harmlessTerms contains the terms that no test can notice, with the reason. A key is a function, and a term in it.
var harmlessTerms = map[string]string{
	"isOnOurChain: known":            "an unknown ancestor is the zero hash, which is the id of no header",
	"DecodeReports: in.Err() == nil": "a reader that has failed has nothing left",
}

// A term is an operand of && or || that is not itself compound, or the whole condition of an if or a case. To remove it
// means to replace it by true in a conjunction, and by false elsewhere, which deletes the if or the case.
type term struct {
	name        string // as in harmlessTerms
	from, to    token.Position
	conjunctive bool // whether it is an operand of &&
	compound    bool // whether its condition has other terms
}

// termFinder collects the terms of one function.
type termFinder struct {
	files    *token.FileSet
	function string
	terms    []term
}

func (f *termFinder) Visit(n ast.Node) ast.Visitor {
	switch n := n.(type) {
	case *ast.IfStmt:
		f.add(n.Cond, term{})
	case *ast.SwitchStmt:
		if n.Tag == nil {
			f.addCases(n.Body)
		}
	case *ast.BinaryExpr:
		if isCompound(n) {
			f.add(n.X, term{conjunctive: n.Op == token.LAND, compound: true})
			f.add(n.Y, term{conjunctive: n.Op == token.LAND, compound: true})
		}
	}
	return f
}

func (f *termFinder) addCases(body *ast.BlockStmt) {
	for _, clause := range body.List {
		list := clause.(*ast.CaseClause).List
		for _, e := range list {
			f.add(e, term{compound: len(list) > 1})
		}
	}
}

// add adds an expression as a term, unless it is compound: Visit then reaches its operands.
func (f *termFinder) add(e ast.Expr, t term) {
	if isCompound(e) {
		return
	}
	t.name = f.function + ": " + types.ExprString(e)
	t.from = f.files.Position(e.Pos())
	t.to = f.files.Position(e.End())
	f.terms = append(f.terms, t)
}

func isCompound(e ast.Expr) bool {
	switch e := ast.Unparen(e).(type) {
	case *ast.UnaryExpr:
		return isCompound(e.X)
	case *ast.BinaryExpr:
		return e.Op == token.LAND || e.Op == token.LOR
	}
	return false
}

// termsOf returns the terms of the package in a folder, without those of its tests.
func termsOf(t *testing.T, dir string) (terms []term) {
	names, _ := filepath.Glob(filepath.Join(dir, "*.go"))
	files := token.NewFileSet()
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(files, name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, decl := range file.Decls {
			if function, ok := decl.(*ast.FuncDecl); ok {
				finder := &termFinder{files: files, function: function.Name.Name}
				ast.Walk(finder, function)
				terms = append(terms, finder.terms...)
			}
		}
	}
	return terms
}

// instrument returns a source file in which the variable removedTerm can remove each term, by its index.
func instrument(t *testing.T, file string, terms []term) string {
	before, after := map[int]string{}, map[int]string{}
	for i, term := range terms {
		if term.from.Filename != file {
			continue
		}
		guard := `(removedTerm != "%d" && (`
		if term.conjunctive {
			guard = `(removedTerm == "%d" || (`
		}
		before[term.from.Offset] += fmt.Sprintf(guard, i)
		after[term.to.Offset] += "))"
	}
	var out strings.Builder
	for offset, b := range testfile.Read(t, file) {
		out.WriteString(after[offset] + before[offset])
		out.WriteByte(b)
	}
	return out.String()
}

const selectorSource = `package %s

import "os"

var removedTerm = os.Getenv("REMOVED_TERM")
`

// buildWithRemovableTerms builds the tests of a package once, so that the environment selects the removed term.
func buildWithRemovableTerms(t *testing.T, dir string, terms []term) (program string) {
	sources := map[string]string{filepath.Join(dir, "removed_term.go"): fmt.Sprintf(selectorSource, filepath.Base(dir))}
	for _, term := range terms {
		if file := term.from.Filename; sources[file] == "" {
			sources[file] = instrument(t, file, terms)
		}
	}
	program = filepath.Join(t.TempDir(), "tests.exe")
	testproc.Output(t, exec.CommandContext(t.Context(), "go", "test", "-c", "-trimpath", "-vet=off",
		"-overlay", writeOverlay(t, sources), "-o", program, dir))
	return program
}

// passesWithout reports whether the tests pass without a term. Random tests are skipped, because they could notice a
// term only by luck.
func passesWithout(t *testing.T, program, dir string, index int) bool {
	c := exec.CommandContext(t.Context(), program, "-test.failfast", "-test.skip=Random", "-test.timeout=1m")
	c.Dir = dir
	c.Env = append(os.Environ(), fmt.Sprint("REMOVED_TERM=", index))
	return c.Run() == nil
}

// checkTerms removes each term in turn, and logs how many of them the tests notice.
func checkTerms(t *testing.T, dir string, terms []term) {
	program := buildWithRemovableTerms(t, dir, terms)
	if !passesWithout(t, program, dir, -1) {
		t.Fatal("the tests fail although no term is removed")
	}
	var compound, unnoticed int
	for i, term := range terms {
		if term.compound {
			compound++
		}
		passes, why := passesWithout(t, program, dir, i), harmlessTerms[term.name]
		switch {
		case passes && why == "":
			t.Errorf("%s:%d: no test needs %s", filepath.Base(term.from.Filename), term.from.Line, term.name)
		case !passes && why != "":
			t.Errorf("a test needs %s: remove it from harmlessTerms", term.name)
		case passes:
			t.Logf("harmless: %s, because %s", term.name, why)
		}
		if passes {
			unnoticed++
		}
	}
	t.Logf("%d terms, %d of them in compound conditions; %d go unnoticed", len(terms), compound, unnoticed)
}

// Without -terms, this test only checks that harmlessTerms still fits the code.
func TestVerdictTestsDetectMissingTerms(t *testing.T) {
	outdated := maps.Clone(harmlessTerms)
	for _, pkg := range termPackages {
		dir, err := filepath.Abs(filepath.Join(root, pkg))
		if err != nil {
			t.Fatal(err)
		}
		terms := termsOf(t, dir)
		for _, term := range terms {
			delete(outdated, term.name)
		}
		if *termsFlag {
			t.Run(filepath.Base(pkg), func(t *testing.T) { checkTerms(t, dir, terms) })
		}
	}
	if len(outdated) > 0 {
		t.Errorf("harmlessTerms lists terms that do not exist: %q", slices.Sorted(maps.Keys(outdated)))
	}
}
