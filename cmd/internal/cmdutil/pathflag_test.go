package cmdutil

import (
	"path/filepath"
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
