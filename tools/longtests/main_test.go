package main

import (
	"testing"
	"testing/fstest"
)

func TestSelectionFindsTestsThatCheckShortModeIndirectly(t *testing.T) {
	tree := fstest.MapFS{}
	for name, source := range map[string]string{
		"a/a_test.go": `func TestDirect() { testing.Short() }; func TestFull() { other() }; func other() {}
			func TestMethod() { w.play() }; func TestVariable() { _ = table }; func FuzzRapid() { rapid.Check() }`,
		"a/helpers_test.go":        `func (w world) play() { seeds() }; func seeds() { testing.Short() }; var table = []func(){seeds}`,
		"b/b_test.go":              `func TestMain() { testing.Short() }; func TestWholePackage() {}`,
		"c/c_test.go":              `func TestSuite() { ctest.Run() }; func TestOtherRun() { t.Run() }`,
		"c/ctest/suite.go":         `func Run() { testing.Short() }`,
		"d/d_test.go":              `func TestAlsoFull() {}`,
		"d/testdata/input_test.go": `func TestData() { testing.Short() }`,
		"nested/go.mod":            "",
		"nested/nested_test.go":    `func TestNested() { testing.Short() }`,
	} {
		tree[name] = &fstest.MapFile{Data: []byte("package p; " + source)}
	}
	const want = "^(FuzzRapid|TestDirect|TestMethod|TestSuite|TestVariable|TestWholePackage)$ ./a ./b ./c"
	if got, err := selectTests(tree); got != want || err != nil {
		t.Errorf("got %q, %v\nwant %q", got, err, want)
	}
}
