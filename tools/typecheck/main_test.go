package main

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/tools/go/packages"
)

func TestLoadReportsErrorsOfTheTreeOnly(t *testing.T) {
	for source, want := range map[string]string{
		`import "strings"; var _ = strings.ToUpper("a")`:           "",
		`import "strings"; func f() { _ = strings.ToUpper(1) }`:    "cannot use 1",
		`import "strings"; func f() { _ = strings.NoSuchName(1) }`: "NoSuchName",
		`import "strings"`: "not used",
	} {
		dir := t.TempDir()
		files := fstest.MapFS{"go.mod": {Data: []byte("module m\n")}, "m.go": {Data: []byte("package m; " + source)}}
		if err := os.CopyFS(dir, files); err != nil {
			t.Fatal(err)
		}
		list, err := tree(dir).load()
		if err != nil {
			t.Fatal(err)
		}
		var got []packages.Error
		for p := range packages.Postorder(list) {
			got = append(got, p.Errors...)
		}
		if (want == "") != (len(got) == 0) || !strings.Contains(fmt.Sprint(got), want) {
			t.Errorf("%s: the errors are %v, want %q", source, got, want)
		}
	}
}
