package node_test

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/test/testproc"
)

// parts lists the parts of a Node. A part consists of the files whose names begin with it, and owns what they declare.
var parts = []string{"blockchain", "payments", "fetcher", "node"}

// plantedFaults are statements that break the rules of TestPartsKeepToTheirOwnState in a file of the given part.
var plantedFaults = []struct{ part, statement, want string }{
	{"node", "n.blockchain.tip = nil", "node changes blockchain"},
	{"node", "n.blockchain.seq++", "node changes blockchain"},
	{"node", "alias := &n.blockchain; alias.tip = nil", "node changes blockchain"},
	{"node", "seq := &n.blockchain.seq; *seq = 0", "node changes blockchain"},
	{"node", "n.blockchain = blockchain{}", "node changes blockchain"},
	{"node", "for n.blockchain.seq = range uint64(3) {}", "node changes blockchain"},
	{"node", "n.blockchain.reorgs.stats.Count++", "node changes blockchain"},
	{"payments", "n.blockchain.candidates[0] = e", "payments changes blockchain"},
	{"fetcher", "e.Status = Complete", "fetcher changes blockchain"},
	{"fetcher", "*e = entry{}", "fetcher changes blockchain"},
	{"fetcher", "delete(f.tree.m, e.id())", "fetcher changes blockchain"},
	{"node", "n.payments.own = nil", "node changes payments"},
	{"blockchain", "clear(bc.payments.adopted)", "blockchain changes payments"},
	{"fetcher", "n.counter++", "fetcher changes node"},
	{"node", "n.fetch.slowLink = true", "node changes fetcher"},
	{"node", "for _, p := range f.peersByName() { p.outbound = true }", "node changes fetcher"},
	{"node", "e.mutableBodyRequests().retry = 0", "node changes fetcher"},
	{"blockchain", "e.wanted = true", "blockchain changes fetcher"},
	{"blockchain", "e.delivery = newDelivery()", "blockchain changes fetcher"},

	{"node", "_ = len(f.longBranches)", "node uses the fetcher's field longBranches"},
	{"node", "_ = Outcome{Ask: []Ask{{}}}", "node creates a request"},

	{"blockchain", "_ = Self", "blockchain knows peers through Self"},
	{"blockchain", "e.markAnnounced()", "blockchain knows peers through markAnnounced"},
	{"blockchain", "bc.payments.firstSeen.record(e.id(), 0, ``)", "blockchain knows peers through record"},
}

// The rules are:
//
//   - Only a part changes its fields. New may assign whole parts.
//   - Only the fetcher reads its fields, and only it creates requests.
//   - The blockchain knows no peers.
//
// The test does not follow a map or a slice that was copied to a variable.
func TestPartsKeepToTheirOwnState(t *testing.T) {
	c := newPartsChecker(t)
	files := c.parsePackage()
	var planted []*ast.File
	for i, fault := range plantedFaults {
		text := fmt.Sprintf("package node\nfunc _(n *Node, bc *blockchain, f *fetcher, e *entry) { %s }", fault.statement)
		planted = append(planted, c.parse(fmt.Sprintf("%s_planted%d.go", fault.part, i), text))
	}
	c.checkTypes(slices.Concat(files, planted))

	for _, file := range files {
		for _, v := range c.violations(file) {
			t.Errorf("%v: %s", c.files.Position(v.at), v.what)
		}
	}
	for i, fault := range plantedFaults {
		found := c.violations(planted[i])
		if !slices.ContainsFunc(found, func(v violation) bool { return v.what == fault.want }) {
			t.Errorf("%s: found %v, want %q", fault.statement, found, fault.want)
		}
	}
}

func TestFilesAreNamedAfterTheirType(t *testing.T) {
	c := newPartsChecker(t)
	for _, file := range c.parsePackage() {
		for _, declaration := range file.Decls {
			method, ok := declaration.(*ast.FuncDecl)
			if !ok || method.Recv == nil {
				continue
			}
			owner := strings.ToLower(strings.TrimPrefix(types.ExprString(method.Recv.List[0].Type), "*"))
			if slices.Contains(parts, owner) && c.partAt(method.Pos()) != owner {
				t.Errorf("%v: the method %s belongs in a file %s….go", c.files.Position(method.Pos()), method.Name.Name, owner)
			}
		}
	}
}

// A partsChecker holds the source of package node, and its types.
type partsChecker struct {
	*testing.T
	files *token.FileSet
	info  types.Info
	pkg   *types.Package
	owner map[types.Object]string // the part that owns each type of its state, and each field of such a type
}

func newPartsChecker(t *testing.T) *partsChecker {
	return &partsChecker{T: t, files: token.NewFileSet(), owner: map[types.Object]string{}}
}

// parse parses a text, or the named file if the text is nil.
func (c *partsChecker) parse(name string, text any) *ast.File {
	file, err := parser.ParseFile(c.files, name, text, parser.SkipObjectResolution)
	if err != nil {
		c.Fatal(err)
	}
	return file
}

func (c *partsChecker) parsePackage() (files []*ast.File) {
	names, err := filepath.Glob("*.go")
	if err != nil || len(names) == 0 {
		c.Fatalf("found no source files: %v", err)
	}
	for _, name := range names {
		if !strings.HasSuffix(name, "_test.go") {
			files = append(files, c.parse(name, nil))
		}
	}
	return files
}

func (c *partsChecker) checkTypes(files []*ast.File) {
	config := types.Config{Importer: c.newImporter(files)}
	c.info = types.Info{
		Types: map[ast.Expr]types.TypeAndValue{}, Uses: map[*ast.Ident]types.Object{},
		Selections: map[*ast.SelectorExpr]*types.Selection{},
	}
	var err error
	if c.pkg, err = config.Check("cairn/node", c.files, files, &c.info); err != nil {
		c.Fatal(err)
	}
	c.findOwners()
}

// newImporter returns an importer for the packages that the files import. It reads their compiled form.
func (c *partsChecker) newImporter(files []*ast.File) types.Importer {
	list := exec.CommandContext(c.Context(), "go", "list", "-export", "-f", "{{.ImportPath}}\t{{.Export}}")
	for _, file := range files {
		for _, imported := range file.Imports {
			list.Args = append(list.Args, strings.Trim(imported.Path.Value, `"`))
		}
	}
	exports := map[string]string{}
	for line := range strings.Lines(testproc.Output(c.T, list)) {
		path, export, _ := strings.Cut(strings.TrimSpace(line), "\t")
		exports[path] = export
	}
	return importer.ForCompiler(c.files, "gc", func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) })
}

// findOwners assigns Node and the unexported structs to their parts. Other exported types are results, not state.
func (c *partsChecker) findOwners() {
	for _, name := range c.pkg.Scope().Names() {
		declared, isType := c.pkg.Scope().Lookup(name).(*types.TypeName)
		if !isType || (declared.Exported() && name != "Node") {
			continue
		}
		if state, ok := declared.Type().Underlying().(*types.Struct); ok {
			c.owner[declared] = c.partAt(declared.Pos())
			for field := range state.Fields() {
				c.owner[field] = c.owner[declared]
			}
		}
	}
}

// partAt returns the part of the file at a position, or "" if it is shared by all parts.
func (c *partsChecker) partAt(at token.Pos) string {
	part, _, _ := strings.Cut(strings.TrimSuffix(c.files.Position(at).Filename, ".go"), "_")
	if !slices.Contains(parts, part) {
		return ""
	}
	return part
}

type violation struct {
	at   token.Pos
	what string
}

func (c *partsChecker) violations(file *ast.File) (found []violation) {
	part := c.partAt(file.Pos())
	report := func(n ast.Node, what string) { found = append(found, violation{n.Pos(), part + " " + what}) }
	for _, declaration := range file.Decls {
		function, _ := declaration.(*ast.FuncDecl)
		isNew := function != nil && function.Name.Name == "New"
		for n := range ast.Preorder(declaration) {
			for _, target := range c.changedBy(n) {
				assignsPart := isNew && c.ownerOfType(c.info.TypeOf(target)) != ""
				if owner := c.ownerOf(target); owner != "" && owner != part && !assignsPart {
					report(target, "changes "+owner)
				}
			}
			if what := c.forbiddenUse(part, n); what != "" {
				report(n, what)
			}
		}
	}
	return found
}

// changedBy returns the expressions that a syntax node changes, or exposes to a change by taking their address.
func (c *partsChecker) changedBy(n ast.Node) []ast.Expr {
	switch n := n.(type) {
	case *ast.AssignStmt:
		return n.Lhs
	case *ast.IncDecStmt:
		return []ast.Expr{n.X}
	case *ast.RangeStmt:
		return []ast.Expr{n.Key, n.Value}
	case *ast.UnaryExpr:
		// a change through a pointer to a part's struct is found where it happens
		if n.Op == token.AND && c.ownerOfType(c.info.TypeOf(n.X)) == "" {
			return []ast.Expr{n.X}
		}
	case *ast.CallExpr:
		if c.info.Types[n.Fun].IsBuiltin() && slices.Contains([]string{"clear", "copy", "delete"}, types.ExprString(n.Fun)) {
			return n.Args[:1]
		}
	}
	return nil
}

// ownerOf returns the part whose state an assignment to target changes, or "".
func (c *partsChecker) ownerOf(target ast.Expr) string {
	switch target := ast.Unparen(target).(type) {
	case *ast.StarExpr:
		return cmp.Or(c.ownerOfType(c.info.TypeOf(target)), c.ownerOf(target.X))
	case *ast.IndexExpr:
		return c.ownerOf(target.X)
	case *ast.SliceExpr:
		return c.ownerOf(target.X)
	case *ast.SelectorExpr:
		return cmp.Or(c.ownerOfType(c.info.TypeOf(target)), c.ownerOfField(c.info.Selections[target]), c.ownerOf(target.X))
	}
	return ""
}

func (c *partsChecker) ownerOfType(t types.Type) string {
	if named, ok := t.(*types.Named); ok {
		return c.owner[named.Obj()]
	}
	return ""
}

// ownerOfField returns the owner of a selected field. If it has none, the embedded fields on the way to it decide.
func (c *partsChecker) ownerOfField(s *types.Selection) (owner string) {
	if s == nil { // a variable of another package
		return ""
	}
	t := s.Recv()
	for _, i := range s.Index() {
		if pointer, ok := t.(*types.Pointer); ok {
			t = pointer.Elem()
		}
		field := t.Underlying().(*types.Struct).Field(i)
		owner = cmp.Or(c.owner[field], owner)
		t = field.Type()
	}
	return owner
}

// forbiddenUse says what a syntax node does that its part must not do, apart from changes. It returns "" for nothing.
func (c *partsChecker) forbiddenUse(part string, n ast.Node) string {
	if part == "fetcher" {
		return ""
	}
	switch n := n.(type) {
	case *ast.CompositeLit:
		if c.info.TypeOf(n) == c.pkg.Scope().Lookup("Ask").Type() {
			return "creates a request"
		}
	case *ast.Ident:
		used := c.info.Uses[n]
		if _, isField := used.(*types.Var); isField && c.owner[used] == "fetcher" {
			return "uses the fetcher's field " + n.Name
		}
		if part == "blockchain" && used != nil && c.concernsPeers(used) {
			return "knows peers through " + n.Name
		}
	}
	return ""
}

// concernsPeers reports whether a name belongs to the fetcher, or has a Node, a peer or a request in its type.
func (c *partsChecker) concernsPeers(used types.Object) bool {
	if used.Pkg() != c.pkg {
		return false
	}
	if slices.Contains([]string{"delivery", "newDelivery", "storedDelivery"}, used.Name()) {
		return false // an entry has room for the fetcher's state
	}
	return c.partAt(used.Pos()) == "fetcher" || peerTypes.MatchString(used.Type().String())
}

var peerTypes = regexp.MustCompile(`cairn/node\.(Node|Peer|Ask)\b`)
