package layers_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/test/testfile"
)

// The rules of the daemon's event loop, which no signature can express:
//
//   - A function that has a View or a Turn runs in the loop. It must not enter the loop again, or the node hangs.
//   - It must not pass the loop's state to another goroutine, or to its caller outside the loop.
//
// The check follows calls of functions, methods, and function fields that a composite literal sets. It does not follow
// calls through interfaces.
const (
	daemonPackage = module + "/daemon"
	loopPackage   = daemonPackage + "/internal/eventloop"
)

var (
	// loopState matches the types that are valid only in the loop.
	loopState = regexp.MustCompile(`^` + loopPackage + `\.(View|Turn|Chain|Pool|Votes|Peers)$`)
	// entrances are the methods of the loop that wait for it.
	entrances = []string{"LookContext", "DoContext", "LookAfterStop"}
	// starters are the functions that run their argument in another goroutine.
	starters = []string{"spawn", "Go", "AfterFunc", "ServeLooksDuring"}
)

func TestDaemonObeysRulesOfEventLoop(t *testing.T) {
	for _, violation := range checkLoop(t) {
		t.Error(violation)
	}
}

func TestCheckLoopFindsEachMistake(t *testing.T) {
	sample := filepath.Join("testdata", "loop.go")
	violations := checkLoop(t, sample)
	for i, line := range strings.Split(testfile.Text(t, sample), "\n") {
		_, want, isWrong := strings.Cut(strings.TrimSpace(line), "// want: ")
		at := slices.IndexFunc(violations, func(v string) bool { return strings.HasPrefix(v, fmt.Sprintf("%s:%d:", sample, i+1)) })
		switch {
		case isWrong && (at < 0 || !strings.Contains(violations[at], want)):
			t.Errorf("line %d: want a violation with %q, got %q", i+1, want, violations)
		case !isWrong && at >= 0:
			t.Errorf("the line is valid, but: %s", violations[at])
		}
	}
}

// A loopCheck contains the daemon's packages with their types. Types from other packages are invalid, so that nothing
// has to be compiled.
type loopCheck struct {
	t        *testing.T
	extra    []string // further files of package daemon
	files    *token.FileSet
	info     types.Info
	packages map[string]*types.Package
	sources  []*ast.File

	bodies     map[types.Object][]ast.Node // the code that runs when a function or a field is called
	violations []string
}

// checkLoop returns the violations in the daemon's packages. It adds the given files to package daemon.
func checkLoop(t *testing.T, extra ...string) []string {
	c := &loopCheck{
		t: t, extra: extra, files: token.NewFileSet(), packages: map[string]*types.Package{}, bodies: map[types.Object][]ast.Node{},
		info: types.Info{
			Types: map[ast.Expr]types.TypeAndValue{}, Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{},
		},
	}
	_, _ = c.Import(daemonPackage) // it fails only for other packages
	for _, file := range c.sources {
		ast.Inspect(file, c.collectBodies)
	}
	for _, file := range c.sources {
		if file.Name.Name != filepath.Base(loopPackage) {
			ast.Inspect(file, c.inspect)
		}
	}
	slices.Sort(c.violations)
	return slices.Compact(c.violations)
}

// Import implements types.Importer.
func (c *loopCheck) Import(path string) (*types.Package, error) {
	if !under(path, daemonPackage) {
		return nil, fmt.Errorf("%s is not a part of the daemon", path)
	}
	if c.packages[path] != nil {
		return c.packages[path], nil
	}
	names, _ := filepath.Glob(filepath.Join("../..", strings.TrimPrefix(path, module), "*.go")) // the pattern is valid
	if path == daemonPackage {
		names = append(names, c.extra...)
	}
	var sources []*ast.File
	for _, name := range slices.DeleteFunc(names, func(name string) bool { return strings.HasSuffix(name, "_test.go") }) {
		file, err := parser.ParseFile(c.files, name, nil, parser.SkipObjectResolution)
		if err != nil {
			c.t.Fatal(err)
		}
		sources = append(sources, file)
	}
	tolerant := types.Config{Importer: c, Error: func(error) {}}
	c.packages[path], _ = tolerant.Check(path, c.files, sources, &c.info) // the missing imports cause errors
	c.sources = append(c.sources, sources...)
	return c.packages[path], nil
}

func (c *loopCheck) collectBodies(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.FuncDecl:
		c.bodies[c.info.Defs[n.Name]] = []ast.Node{n.Body}
	case *ast.KeyValueExpr:
		if field := c.callee(n.Key); field != nil {
			c.bodies[field] = append(c.bodies[field], &ast.CallExpr{Fun: n.Value})
		}
	}
	return true
}

// callee returns the function, or the variable of a function type, that an expression names. Otherwise, it returns nil.
func (c *loopCheck) callee(e ast.Expr) types.Object {
	switch e := e.(type) {
	case *ast.SelectorExpr:
		return c.callee(e.Sel)
	case *ast.IndexExpr:
		return c.callee(e.X)
	case *ast.Ident:
		switch o := c.info.Uses[e].(type) {
		case *types.Func:
			return o.Origin()
		case *types.Var:
			if _, isFunction := o.Type().Underlying().(*types.Signature); isFunction {
				return o.Origin()
			}
		}
	}
	return nil
}

func (c *loopCheck) inspect(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.FuncDecl:
		c.checkFunction(n.Type, n.Body)
	case *ast.FuncLit:
		c.checkFunction(n.Type, n.Body)
	case *ast.CallExpr:
		if isOfLoop(c.callee(n.Fun), "Read") && c.isLoopState(n) {
			c.violation(n, "Read returns the loop's state: return a copy of the data")
		}
	}
	for _, code := range inGoroutine(n) {
		c.checkGoroutine(code)
	}
	return true
}

// checkFunction checks a function if it runs in the loop.
func (c *loopCheck) checkFunction(signature *ast.FuncType, body *ast.BlockStmt) {
	if !slices.ContainsFunc(signature.Params.List, func(p *ast.Field) bool { return c.isLoopState(p.Type) }) {
		return
	}
	for use, f := range c.calls(body) {
		if path := c.pathIntoLoop(f, map[types.Object]bool{}); path != nil {
			c.violation(use, "a function in the loop enters it again, and hangs: "+strings.Join(path, " calls "))
		}
	}
	for n := range ast.Preorder(body) {
		assignment, ok := n.(*ast.AssignStmt)
		if !ok {
			continue
		}
		for _, target := range assignment.Lhs {
			if c.isLoopState(target) && c.isDeclaredOutside(target, signature.Pos(), body.End()) {
				c.violation(target, types.ExprString(target)+" keeps the loop's state after the function has returned")
			}
		}
	}
}

func (c *loopCheck) checkGoroutine(code ast.Expr) {
	for n := range ast.Preorder(code) {
		if name, ok := n.(*ast.Ident); ok && c.isLoopState(name) && c.isDeclaredOutside(name, code.Pos(), code.End()) {
			c.violation(name, "another goroutine uses "+name.Name+", which is valid only in the loop")
		}
	}
}

// inGoroutine returns the code that a statement or call passes to a new goroutine, or nil if it starts none.
func inGoroutine(n ast.Node) []ast.Expr {
	switch n := n.(type) {
	case *ast.GoStmt:
		return []ast.Expr{n.Call}
	case *ast.CallExpr:
		if method, ok := n.Fun.(*ast.SelectorExpr); ok && slices.Contains(starters, method.Sel.Name) {
			return n.Args
		}
	}
	return nil
}

// calls returns the functions that code calls or passes to others in its own goroutine, by the expressions that name
// them.
func (c *loopCheck) calls(code ast.Node) map[ast.Expr]types.Object {
	found := map[ast.Expr]types.Object{}
	ast.Inspect(code, func(n ast.Node) bool {
		if inGoroutine(n) != nil {
			return false
		}
		switch n := n.(type) {
		case *ast.KeyValueExpr:
			return c.callee(n.Key) == nil // a function in a field runs only when the field is called
		case *ast.CallExpr:
			for _, e := range append([]ast.Expr{n.Fun}, n.Args...) {
				found[e] = c.callee(e)
			}
		}
		return true
	})
	maps.DeleteFunc(found, func(_ ast.Expr, f types.Object) bool { return f == nil })
	return found
}

// pathIntoLoop returns the names in a chain of calls from f to one of the entrances, or nil if there is none.
func (c *loopCheck) pathIntoLoop(f types.Object, seen map[types.Object]bool) []string {
	if isOfLoop(f, entrances...) {
		return []string{f.Name()}
	}
	if seen[f] {
		return nil
	}
	seen[f] = true
	for _, body := range c.bodies[f] {
		for _, next := range c.calls(body) {
			if path := c.pathIntoLoop(next, seen); path != nil {
				return append([]string{f.Name()}, path...)
			}
		}
	}
	return nil
}

func isOfLoop(f types.Object, names ...string) bool {
	return f != nil && f.Pkg() != nil && f.Pkg().Path() == loopPackage && slices.Contains(names, f.Name())
}

// isLoopState reports whether an expression, or the first of its results, has a type that is valid only in the loop.
func (c *loopCheck) isLoopState(e ast.Expr) bool {
	t := c.info.TypeOf(e)
	if results, ok := t.(*types.Tuple); ok && results.Len() > 0 {
		t = results.At(0).Type()
	}
	return t != nil && loopState.MatchString(types.Unalias(t).String())
}

// isDeclaredOutside reports whether an expression is a variable from outside a range of the source, or a field of one.
func (c *loopCheck) isDeclaredOutside(e ast.Expr, from, to token.Pos) bool {
	switch e := e.(type) {
	case *ast.SelectorExpr:
		return c.isDeclaredOutside(e.X, from, to)
	case *ast.Ident:
		v, ok := c.info.Uses[e].(*types.Var)
		return ok && (v.Pos() < from || v.Pos() > to)
	}
	return false
}

func (c *loopCheck) violation(at ast.Node, text string) {
	c.violations = append(c.violations, fmt.Sprintf("%v: %s", c.files.Position(at.Pos()), text))
}
