//go:build unix

package cli_test

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/test/testfile"
	"cairn/test/testproc"
)

// Any change to the package chain compiles most of the program again, so the test of docs/reading.md builds one program
// for all of its patches. Each function that a patch changes begins with its patched body, which runs instead of the
// usual one if patchVariable names that patch.
const (
	patchVariable = "APPLIED_PATCHES"
	patchSwitch   = `package %s

import ("os"; "slices"; "strings")

func isApplied(patch string) bool { return slices.Contains(strings.Fields(os.Getenv(%q)), patch) }
`
	sourceRoot  = "../.."
	mainPackage = "cairn/cmd/cairn"
)

var patchedFile = regexp.MustCompile(`(?m)^--- a/(.*)$`)

// rulePatches returns the paths of the page's patches, from the root of the source.
func rulePatches(t *testing.T) []string {
	paths, _ := filepath.Glob(filepath.Join(sourceRoot, "examples", "rules", "*.patch"))
	if len(paths) == 0 {
		t.Fatal("there are no patches")
	}
	for i := range paths {
		paths[i] = strings.TrimPrefix(paths[i], sourceRoot+"/")
	}
	return paths
}

func sourceText(t *testing.T, name string) string {
	return testfile.Text(t, filepath.Join(sourceRoot, name))
}

// applyPatch applies a patch to copies of its files, and returns their new texts by name.
func applyPatch(t *testing.T, patch string) map[string]string {
	dir, text, files := t.TempDir(), sourceText(t, patch), map[string]string{}
	for _, m := range patchedFile.FindAllStringSubmatch(text, -1) {
		files[m[1]] = filepath.Join(dir, m[1])
		if err := os.MkdirAll(filepath.Dir(files[m[1]]), 0o700); err != nil {
			t.Fatal(err)
		}
		testfile.Write(t, files[m[1]], sourceText(t, m[1]))
	}
	apply := exec.Command("git", "apply")
	apply.Dir, apply.Stdin = dir, strings.NewReader(text)
	testproc.Output(t, apply)
	for name, path := range files {
		files[name] = testfile.Text(t, path)
	}
	return files
}

// snippet is a text at an offset of a file.
type snippet struct {
	offset int
	text   string
}

// functionBodies returns the bodies of a file's functions with their braces.
func functionBodies(t *testing.T, source string) (bodies []snippet) {
	file, err := parser.ParseFile(token.NewFileSet(), "", source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range file.Decls {
		if f, ok := d.(*ast.FuncDecl); ok {
			from, to := int(f.Body.Pos()-file.FileStart), int(f.Body.End()-file.FileStart)
			bodies = append(bodies, snippet{from, source[from:to]})
		}
	}
	return bodies
}

// switchableSources returns the files that differ in the program with all patches, by name.
func switchableSources(t *testing.T) map[string]string {
	insertions := map[string][]snippet{}
	for _, patch := range rulePatches(t) {
		for name, text := range applyPatch(t, patch) {
			patched := functionBodies(t, text)
			for i, usual := range functionBodies(t, sourceText(t, name)) {
				if usual.text != patched[i].text {
					insertions[name] = append(insertions[name], snippet{usual.offset + 1, fmt.Sprintf("\nif isApplied(%q) %s\n", patch, patched[i].text)})
				}
			}
		}
	}
	files := map[string]string{}
	for name, list := range insertions {
		text, pkg := sourceText(t, name), filepath.Dir(name)
		slices.SortStableFunc(list, func(a, b snippet) int { return cmp.Compare(b.offset, a.offset) })
		for _, s := range list {
			text = text[:s.offset] + s.text + text[s.offset:]
		}
		files[name], files[filepath.Join(pkg, "isapplied.go")] = text, fmt.Sprintf(patchSwitch, pkg, patchVariable)
	}
	return files
}

// buildSwitchableProgram returns the path of the program with all patches. It leaves the source as it is, and shares
// the build cache of the tests.
func buildSwitchableProgram(t *testing.T) string {
	dir, replace := t.TempDir(), map[string]string{}
	for name, text := range switchableSources(t) {
		copied := filepath.Join(dir, strings.ReplaceAll(name, "/", "-"))
		testfile.Write(t, copied, text)
		replace[filepath.Join(sourceRoot, name)] = copied
	}
	overlay, program := filepath.Join(dir, "overlay.json"), filepath.Join(dir, "cairn")
	testfile.Write(t, overlay, toJSON(t, map[string]any{"Replace": replace}))
	const unoptimised = "-gcflags=cairn/...=-N -l -dwarf=false" // faster to compile; the other modules stay cached
	build := exec.Command("go", "build", "-buildvcs=false", unoptimised, "-ldflags=-s -w", "-overlay", overlay, "-o", program, mainPackage)
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v:\n%s", err, out)
	}
	return program
}
