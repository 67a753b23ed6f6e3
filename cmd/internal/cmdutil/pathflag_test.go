package cmdutil

import (
	"errors"
	"io"
	"path/filepath"
	"slices"
	"testing"

	"cairn/internal/datadir"
	"cairn/test/testenv"
	"cairn/test/testfile"
)

func TestPathVarDecidesWhatIsAPathWhateverTheHelpSays(t *testing.T) {
	home, work := testenv.NewHome(t), t.TempDir()
	t.Chdir(work)
	node := Group("node", "")
	for _, name := range []string{"typed", "tilde", "configured"} {
		PathVar(node.Flags(), new(string), name, "a `SNAPSHOT`")
	}
	node.Flags().String("word", "", "the kind of `FILE`")
	AddCommands(NewRoot(""), node)
	config := filepath.Join(home, datadir.Config)
	testfile.Write(t, config, `configured = "c"`)
	testfile.Write(t, filepath.Join(home, "c"), "")
	if err := node.ParseFlags([]string{"--typed=a", "--tilde=~/b", "--word=d", "--config", config}); err != nil {
		t.Fatal(err)
	}
	if err := Configure(node); err != nil {
		t.Fatal(err)
	}
	remembered := NewEnv(node).StartFlags()
	for name, want := range map[string]string{"typed": filepath.Join(work, "a"), "tilde": filepath.Join(home, "b"), "word": "d"} {
		if got := remembered.Value(name); got != want {
			t.Errorf("--%s is remembered as %q, want %q", name, got, want)
		}
	}
	if got := node.Flag("configured").Value.String(); got != filepath.Join(home, "c") {
		t.Errorf("the config file's path means %q", got)
	}
}

func TestConfigFileResolvesNamedPathsButNoKeywords(t *testing.T) {
	home := testenv.NewHome(t)
	t.Chdir(t.TempDir())
	node := Group("node", "")
	named := node.Flags().StringArray("named", nil, "")
	MarkNamedPaths(node.Flags(), "named")
	for _, name := range []string{"keyword", "file"} {
		node.Flags().String(name, "", "")
		MarkPath(node.Flags(), name, "es")
	}
	AddCommands(NewRoot(""), node)
	node.SetErr(io.Discard)
	config := filepath.Join(home, datadir.Config)
	testfile.Write(t, config, `
		named = ["a=till.json", "b=bare", "c=gone.json", "d=~/d", "e=dcrn1q", "f="]
		keyword = "es"
		file = "bare"`)
	for _, path := range []string{"till.json", filepath.Join(home, "till.json"), filepath.Join(home, "bare")} {
		testfile.Write(t, path, "")
	}
	if err := errors.Join(node.ParseFlags([]string{"--config", config}), Configure(node)); err != nil {
		t.Fatal(err)
	}
	in := func(name string) string { return filepath.Join(home, name) }
	want := []string{"a=" + in("till.json"), "b=" + in("bare"), "c=" + in("gone.json"), "d=" + in("d"), "e=dcrn1q", "f="}
	if !slices.Equal(*named, want) {
		t.Errorf("the list means %q, want %q", *named, want)
	}
	if keyword, file := node.Flag("keyword").Value.String(), node.Flag("file").Value.String(); keyword != "es" || file != in("bare") {
		t.Errorf("the keyword means %q, and the file %q", keyword, file)
	}
}
