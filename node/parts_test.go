package node_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// inspectSources calls visit for each syntax node in the files of the package that match a pattern, except tests.
func inspectSources(t *testing.T, pattern string, visit func(at token.Position, n ast.Node)) {
	t.Helper()
	names, err := filepath.Glob(pattern)
	if err != nil || len(names) == 0 {
		t.Fatalf("no file matches %s: %v", pattern, err)
	}
	files := token.NewFileSet()
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(files, name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for n := range ast.Preorder(file) {
			visit(files.Position(n.Pos()), n)
		}
	}
}

func TestBlockchainKnowsNoPeers(t *testing.T) {
	ofPeers := []string{"Node", "fetcher", "peer", "Peer", "Self", "Ask", "source", "bodyRequests", "mutableBodyRequests"}
	inspectSources(t, "blockchain*.go", func(at token.Position, n ast.Node) {
		if name, ok := n.(*ast.Ident); ok && slices.Contains(ofPeers, name.Name) {
			t.Errorf("%v: the blockchain uses %s", at, name.Name)
		}
	})
}

func TestOnlyBlockchainSetsItsFields(t *testing.T) {
	inspectSources(t, "*.go", func(at token.Position, n ast.Node) {
		assignment, ok := n.(*ast.AssignStmt)
		if !ok {
			return
		}
		for _, target := range assignment.Lhs {
			if text := types.ExprString(target); strings.Contains(text, ".blockchain.") {
				t.Errorf("%v: %s is set outside the blockchain", at, text)
			}
		}
	})
}

func TestFilesAreNamedAfterTheirType(t *testing.T) {
	inspectSources(t, "*.go", func(at token.Position, n ast.Node) {
		method, ok := n.(*ast.FuncDecl)
		if !ok || method.Recv == nil {
			return
		}
		owner := strings.ToLower(strings.TrimPrefix(types.ExprString(method.Recv.List[0].Type), "*"))
		if slices.Contains([]string{"blockchain", "payments", "fetcher", "node"}, owner) && !strings.HasPrefix(at.Filename, owner) {
			t.Errorf("%v: the method %s belongs in a file %s….go", at, method.Name.Name, owner)
		}
	})
}
