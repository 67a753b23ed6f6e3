package api_test

import (
	"bytes"
	"compress/gzip"
	"flag"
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
	"golang.org/x/exp/apidiff"
)

var record = flag.String("record", "", "record the release that is checked out in this `directory`, which is named after its version")

func TestExportedAPIIsCompatible(t *testing.T) {
	current := currentPackages(t)
	recordings := must(filepath.Glob("testdata/*.txtar.gz"))
	if len(recordings) == 0 {
		t.Fatal("no release is recorded")
	}
	if testing.Short() {
		recordings = recordings[len(recordings)-1:] // the newest API contains the earlier ones
	}
	for _, recording := range recordings {
		for name, files := range readPackages(t, recording) {
			for _, change := range incompatibleChanges(current, name, files) {
				t.Errorf("%s: %s: %s", recording, name, change)
			}
		}
	}
}

func TestIncompatibleChangesAreReported(t *testing.T) {
	current := currentPackages(t)
	for _, c := range []struct{ name, old, want string }{
		{"cairn/chain", "type Amount uint64", ""},
		{"cairn/chain", "type Amount int64", "Amount: changed from int64 to uint64"},
		{"cairn/chain", "func Gone()", "Gone: removed"},
		{"cairn/node", "type Store interface{}", "added"},
		{"cairn/gone", "func Gone()", "package removed"},
		{"cairn/gone", "func private()", ""},
	} {
		old := []txtar.File{{Name: "old.go", Data: []byte("package " + path.Base(c.name) + "\n" + c.old)}}
		got := strings.Join(incompatibleChanges(current, c.name, old), "\n")
		if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%s with %q: got %q, want %q", c.name, c.old, got, c.want)
		}
	}
}

// incompatibleChanges compares the old files of a package with the current package. The old files are type-checked
// against their current imports, so a type that another package has renamed behind an alias counts as unchanged.
func incompatibleChanges(current types.Importer, name string, old []txtar.File) (changes []string) {
	positions := token.NewFileSet()
	var files []*ast.File
	for _, file := range old {
		files = append(files, must(parser.ParseFile(positions, file.Name, file.Data, parser.SkipObjectResolution)))
	}
	// Type errors are expected if a dependency was replaced. If one affects the API, apidiff reports an invalid type.
	config := types.Config{Importer: current, IgnoreFuncBodies: true, Error: func(error) {}}
	before, _ := config.Check(name, positions, files, nil)
	if !slices.ContainsFunc(before.Scope().Names(), token.IsExported) {
		return nil
	}
	now, err := current.Import(name)
	if err != nil {
		return []string{"package removed: " + err.Error()}
	}
	for _, change := range apidiff.Changes(before, now).Changes {
		if !change.Compatible {
			changes = append(changes, change.Message)
		}
	}
	return changes
}

// currentPackages imports this module's packages and their dependencies from the build cache.
func currentPackages(t *testing.T) types.Importer {
	exports := map[string]string{}
	for _, fields := range goList(t, "../../..", "-export", "-deps", "-f", "{{.ImportPath}}\t{{.Export}}") {
		exports[fields[0]] = fields[1]
	}
	return importer.ForCompiler(token.NewFileSet(), "gc", func(name string) (io.ReadCloser, error) {
		return os.Open(exports[name])
	})
}

// goList lists the packages of the module in dir, and splits each line at tabs.
func goList(t *testing.T, dir string, flags ...string) (lines [][]string) {
	t.Helper()
	var stderr bytes.Buffer
	c := exec.CommandContext(t.Context(), "go", slices.Concat([]string{"list"}, flags, []string{"./..."})...)
	c.Dir, c.Stderr = dir, &stderr
	out, err := c.Output()
	if err != nil {
		t.Fatalf("go list: %v\n%s", err, &stderr)
	}
	for line := range strings.Lines(string(out)) {
		lines = append(lines, strings.Split(strings.TrimRight(line, "\r\n"), "\t"))
	}
	return lines
}

// readPackages returns the files in a recording, by import path.
func readPackages(t *testing.T, recording string) map[string][]txtar.File {
	packed := bytes.NewReader(must(os.ReadFile(recording)))
	packages := map[string][]txtar.File{}
	for _, file := range txtar.Parse(must(io.ReadAll(must(gzip.NewReader(packed))))).Files {
		name := path.Dir(file.Name)
		packages[name] = append(packages[name], file)
	}
	if len(packages) == 0 {
		t.Fatalf("%s is empty", recording)
	}
	return packages
}

func TestRecordBaselineOfExportedAPI(t *testing.T) {
	if *record == "" {
		t.Skip("only with -record")
	}
	var archive txtar.Archive
	for _, fields := range goList(t, *record, "-f", "{{.Name}}\t{{.ImportPath}}\t{{.Dir}}{{range .GoFiles}}\t{{.}}{{end}}") {
		name, importPath, dir, files := fields[0], fields[1], fields[2], fields[3:]
		if name == "main" || strings.Contains(importPath+"/", "/internal/") {
			continue
		}
		for _, file := range files {
			archive.Files = append(archive.Files, txtar.File{Name: importPath + "/" + file, Data: withoutBodies(t, filepath.Join(dir, file))})
		}
	}
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	must(w.Write(txtar.Format(&archive)))
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join("testdata", filepath.Base(*record)+".txtar.gz"), packed.Bytes(), 0o644); err != nil {
		t.Fatal(err)
	}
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
	var source bytes.Buffer
	if err := printer.Fprint(&source, positions, file); err != nil {
		t.Fatal(err)
	}
	return source.Bytes()
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
