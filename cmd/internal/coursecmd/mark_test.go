package coursecmd

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/internal/testfile"
)

func markClass(t *testing.T, sandbox string) cmdtest.Result {
	return cmdtest.Run(t, "course", "mark", "class", "results", "--sandbox", sandbox, "--seeds", "1", "--timeout", "0", "--jobs", "1")
}

func TestMarkWritesOneRowForEachStudent(t *testing.T) {
	need(t, "sh")
	node := pythonNode(t, "block.work > best.work", "block.parent is best")
	inFolderWith(t, map[string]string{
		"class/ann/src/" + commandFile: "cp 'my node.txt' node.py\npython3 node.py", "class/ann/src/my node.txt": node,
		"class/=ben\x1b[2J/" + commandFile: "sh -c 'exit 3' ,@x\nnode", "class/cat/node.py": node,
	})
	r := markClass(t, "none")
	r.Expect(t, 0, "ann", "marks.csv")
	want := "\ufeffstudent,stages,result,next,why,seeds\n" +
		"'=ben [2J,0,fail,build,\"`sh -c exit 3 ,'@x` failed (exit status 3)\",1\n" +
		"ann,2,fail,forks,your node does not follow a valid block,1\n" +
		"cat,0,unknown,files,\"no command.txt: ask for the whole folder, as a ZIP file\",1\n"
	if got := testfile.Text(t, "results", marksFile); got != want || strings.ContainsRune(r.Out, 0x1b) {
		t.Errorf("got\n%s\nwant\n%s\nand the output %q", got, want, r.Out)
	}
	if text := testfile.Text(t, "results/failures/ann/failure.txt"); !strings.Contains(text, "--stage forks --seeds 1") {
		t.Errorf("the failure lacks its command:\n%s", text)
	}
	if _, err := os.Stat("class/ann/src/node.py"); err == nil {
		t.Error("the build has changed the submission")
	}
	markClass(t, "none").Expect(t, 64, "choose a new folder")
}

func TestMarkStopsIfSandboxIsBroken(t *testing.T) {
	need(t, "sh")
	for name, script := range map[string]string{
		"never works":      "echo no namespaces >&2; exit 1",
		"drops the input":  `exec "$@" </dev/null`,
		"breaks after one": `mkdir "$0.used" && exec "$@"`,
	} {
		t.Run(name, func(t *testing.T) {
			inFolderWith(t, map[string]string{"class/ann/" + commandFile: "true", "class/ben/" + commandFile: "true", "my box": script})
			path, _ := filepath.Abs("my box")
			markClass(t, fmt.Sprintf("sh '%s'", path)).Expect(t, 1, "the sandbox does not work")
			if _, err := os.Stat(filepath.Join("results", marksFile)); err == nil {
				t.Error("marks were written")
			}
		})
	}
}

// limits is a program that reports the limits of its sandbox, and tries to write the file whose path replaces %q.
const limits = `import os, resource
for path in [%q, "/usr/x", "/x", "inside"]:
    try:
        open(path, "w").close()
        print("wrote", path)
    except OSError:
        pass
print("limits", [resource.getrlimit(r)[1] for r in (resource.RLIMIT_CPU, resource.RLIMIT_DATA, resource.RLIMIT_NPROC)], os.getuid() != 0)
`

func TestMarkInBubblewrap(t *testing.T) {
	if out, err := exec.Command("bwrap", "--unshare-all", "--ro-bind", "/", "/", "/usr/bin/python3", "-V").CombinedOutput(); err != nil {
		t.Skipf("needs bubblewrap, user namespaces and /usr/bin/python3: %v %s", err, out)
	}
	node, outside := pythonNode(t, ", flush=True", "", `"get": on_get, `, ""), filepath.Join(t.TempDir(), "outside")
	inFolderWith(t, map[string]string{
		"class/ann/" + commandFile: "cp node.txt node.py\npython3 node.py", "class/ann/node.txt": node,
		"class/ben/" + commandFile: "python3 limits.py", "class/ben/limits.py": fmt.Sprintf(limits, outside),
		"class/cat/" + commandFile: "--bind / / no-such-language",
	})
	markClass(t, "bubblewrap").Expect(t, 0)
	for _, row := range []string{"ann,4,fail,gossip,", "cat,0,unknown,genesis,"} {
		if got := testfile.Text(t, "results", marksFile); !strings.Contains(got, row) {
			t.Errorf("no row %s in\n%s", row, got)
		}
	}
	want := "── turn 1\nwrote inside\nlimits [600, 2000000000, 256] True\n"
	if got := testfile.Text(t, "results/failures/ben", logFile); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if _, err := os.Stat(outside); err == nil {
		t.Error("a program has written outside its folder")
	}
}
