package coursecmd

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

func markArgs(sandbox string) []string {
	return []string{"course", "mark", "class", "results", "--sandbox", sandbox, "--seeds", "1", "--timeout", "0", "--jobs", "1"}
}

func markClass(t *testing.T, sandbox string) cmdtest.Result {
	return cmdtest.Run(t, markArgs(sandbox)...)
}

func TestMarkWritesOneRowForEachStudent(t *testing.T) {
	testenv.Program(t, "sh")
	node := pythonNode(t, "block.work > best.work", "block.parent is best")
	inFolderWith(t, map[string]string{
		"class/ann/src/" + commandFile: "cp 'my node.txt' node.py\npython3 node.py", "class/ann/src/my node.txt": node,
		"class/=ben\x1b[2J/" + commandFile: "sh -c 'exit 3' ,@x\nnode", "class/cat/node.py": node,
		"class/dan/" + commandFile: "python3 -c 'import on_his_laptop'",
		"class/eve/" + commandFile: "python3 node.py", "class/eve/node.py": strings.Replace(node, "id in blocks", "1 / 0", 1),
	})
	r := markClass(t, "none")
	r.Expect(t, 0, "ann", "marks.csv")
	wantMarks(t, "\ufeffstudent,stages,result,next,why,seeds,",
		"\n'=ben [2J,0,unknown,build,\"`sh -c exit 3 ,'@x` failed (exit status 3)\",1,",
		"\nann,2,fail,forks,your node does not follow a valid block,1,,../class/ann,",
		"\ncat,0,unknown,files,\"no command.txt: ask for the whole folder, as a ZIP file\",1,",
		"\ndan,0,unknown,genesis,your program ended without an answer (exit status 1): ModuleNotFoundError: No module named 'on_his_laptop'",
		"\neve,1,fail,headers,your program ended without an answer (exit status 1): ZeroDivisionError")
	if strings.ContainsRune(r.Out, 0x1b) {
		t.Errorf("the output is %q", r.Out)
	}
	if text := testfile.Text(t, "results/failures/ann/failure.txt"); !strings.Contains(text, "--stage forks --seeds 1") {
		t.Errorf("the failure lacks its command:\n%s", text)
	}
	if _, err := os.Stat("class/ann/src/node.py"); err == nil {
		t.Error("the build has changed the submission")
	}
	testfile.Write(t, filepath.Join("results", marksFile), "my own notes")
	markClass(t, "none").Expect(t, 64, "choose a new folder")
}

func wantMarks(t *testing.T, rows ...string) {
	t.Helper()
	for _, row := range rows {
		if got := testfile.Text(t, "results", marksFile); !strings.Contains(got, row) {
			t.Errorf("no row %q in\n%s", row, got)
		}
	}
}

func TestMarkLosesNothingToLateFilesAndOtherClasses(t *testing.T) {
	if testing.Short() {
		t.Skip("marks four classes")
	}
	one := pythonNode(t, `"block": on_block, `, "")
	const old = "student,stages,result,next,why,seeds\nold,12,pass,,,7\n" // from 0.5.0
	inFolderWith(t, map[string]string{
		"class/ann/" + commandFile: "python3 node.py", "class/ann/node.py": one, "class/ben/node.py": "", "class/zoë_41_905_node.py": one,
		"late/zoë_LATE_41_906_node.py": one, "late/zoë_LATE_41_907_" + commandFile: `python .\Node.py`,
		"tuesday/ann/node.py": "", "results/" + marksFile: old,
	})
	markClass(t, "none").Expect(t, 0)
	list := filepath.Join("results", marksFile)
	testfile.Write(t, list, strings.Replace(testfile.Text(t, list), "ben,0,unknown", "ben,7,oral", 1))
	testfile.Write(t, "class/ann/"+commandFile, "no-such-language")
	for _, class := range []string{"class", "late", "tuesday"} {
		cmdtest.Run(t, "course", "mark", class, "results", "--sandbox", "none", "--seeds", "1", "--timeout", "0").Expect(t, 0)
	}
	wantMarks(t, "\nold,12,pass,", "\nann,1,fail,", "\nben,7,oral,", "\nzoë_LATE_41,1,fail,", "\nann,0,unknown,files,")
	if got := testfile.Text(t, list); strings.Count(got, "\n") != 6 {
		t.Errorf("want five rows:\n%s", got)
	}
}

func TestMarkPrintsMergedMarks(t *testing.T) {
	inFolderWith(t, map[string]string{"class/ann/node.py": "", "class/ben/node.py": "", "class/cat/node.py": ""})
	markClass(t, "none").ExpectAbsent(t, "only in")
	list := filepath.Join("results", marksFile)
	corrections := strings.NewReplacer("ann,0,unknown", "ann,5,fail", "ben,0,unknown", "ben,half,oral", "cat,0,unknown", "cat,0,ill")
	testfile.Write(t, list, corrections.Replace(testfile.Text(t, list)))
	if err := os.RemoveAll("class/cat"); err != nil {
		t.Fatal(err)
	}
	const why = " files no command.txt: ask for the whole folder, as a ZIP file"
	want := "student stages result next why ann 5 fail" + why + "; only in marks.csv; the new result is unknown:" + why[6:] +
		" ben half oral" + why + " cat 0 ill" + why + "; only in marks.csv"
	if got := strings.Join(strings.Fields(markClass(t, "none").Out), " "); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestMarkRemovesUneditedRowsWithoutMarkWhenTheirFilesGo(t *testing.T) {
	inFolderWith(t, map[string]string{
		"class/Zoltan/node.py": "", "class/Álvaro.zip": "%PDF", "class/stray.pdf": "%PDF", "class/edited.pdf": "%PDF",
		"class/marked/" + commandFile: "python3 node.py", "class/marked/node.py": pythonNode(t, `"block": on_block, `, ""),
		"tuesday/ann/node.py": "",
	})
	mark := func(class string, want ...string) {
		t.Helper()
		cmdtest.Run(t, "course", "mark", class, "results", "--sandbox", "none", "--seeds", "1", "--timeout", "0").ExpectAbsent(t, "another row")
		var got []string
		for _, row := range testfile.Table(t, "results", marksFile) {
			got = append(got, filepath.Base(row["file"]))
		}
		if !slices.Equal(got, want) {
			t.Fatalf("after marking %s, the rows are %q, want %q", class, got, want)
		}
	}
	mark("tuesday", "ann")
	mark("class", "ann", "Álvaro.zip", "edited.pdf", "marked", "stray.pdf", "Zoltan")
	mark("class/marked", "ann", "Álvaro.zip", "edited.pdf", "marked", "stray.pdf", "Zoltan")
	list := filepath.Join("results", marksFile)
	testfile.Write(t, list, strings.Replace(testfile.Text(t, list), "\nedited.pdf,", "\nEdith,", 1))
	for _, name := range []string{"Álvaro.zip", "edited.pdf", "marked", "stray.pdf"} {
		if err := os.RemoveAll(filepath.Join("class", name)); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Mkdir("class/Álvaro", 0o755); err != nil {
		t.Fatal(err)
	}
	mark("class", "ann", "edited.pdf", "marked", "Zoltan", "Álvaro")
}

func TestMarkKeepsTheFailureOfEachMark(t *testing.T) {
	inFolderWith(t, map[string]string{
		"class/ann/" + commandFile: "python3 node.py", "class/ann/node.py": pythonNode(t, `"block": on_block, `, ""),
		"tuesday/ann/" + commandFile: "no-such-language",
	})
	markClass(t, "none").Expect(t, 0)
	first := testfile.Text(t, "results/failures/ann", failureFile)
	testfile.Write(t, "class/ann/"+commandFile, "not-installed")
	for _, class := range []string{"tuesday", "class", "tuesday"} {
		cmdtest.Run(t, "course", "mark", class, "results", "--sandbox", "none", "--seeds", "1", "--timeout", "0").Expect(t, 0)
		if got := testfile.Text(t, "results/failures/ann", failureFile); got != first {
			t.Errorf("marking %s has replaced the failure with\n%s", class, got)
		}
	}
	rows := testfile.Table(t, "results", marksFile)
	folders, _ := os.ReadDir("results/failures")
	if len(rows) != 2 || len(folders) != 2 || rows[1]["folder in failures"] != folders[1].Name() {
		t.Errorf("the folders are %v for %v", folders, rows)
	}
}

func TestMarkKeepsFeedbackOfUnfinishedStudentsAfterInterrupt(t *testing.T) {
	testenv.Program(t, "sh")
	const commands = "sh build.sh\nsh node.sh"
	inFolderWith(t, map[string]string{
		"class/ann/" + commandFile: commands, "class/ann/build.sh": "exit 3",
		"class/ben/" + commandFile: commands, "class/ben/build.sh": "exit 4",
		"class/cat/" + commandFile: commands, "class/cat/build.sh": "exit 5",
	})
	markClass(t, "none").Expect(t, 0)
	building, err := filepath.Abs("building")
	if err != nil {
		t.Fatal(err)
	}
	testfile.Write(t, "class/ann/build.sh", "exit 6")
	testfile.Write(t, "class/ben/build.sh", fmt.Sprintf(": >%q; exec sleep 600", filepath.ToSlash(building)))
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	ended := make(chan cmdtest.Result, 1)
	go func() { ended <- cmdtest.RunContext(t, ctx, markArgs("none")...) }()
	testproc.Until(t, "ben's build runs", func() bool {
		_, err := os.Stat(building)
		return err == nil
	})
	interrupt()
	(<-ended).Expect(t, 2, "interrupted")
	for student, want := range map[string]string{"ann": "exit status 6", "ben": "exit status 4", "cat": "exit status 5"} {
		if got := testfile.Text(t, "results/failures", student, failureFile); !strings.Contains(got, want) {
			t.Errorf("the failure of %s lacks %q:\n%s", student, want, got)
		}
	}
}

func TestMarkIntoResultsOfOldVersion(t *testing.T) {
	const same = "ann,0,unknown,files,\"no command.txt: ask for the whole folder, as a ZIP file\","
	inFolderWith(t, map[string]string{
		"class/ann/node.py": "", "class/ben/node.py": "",
		"results/" + marksFile: "student,stages,result,next,why,seeds\n" + same + "7\nben,7,oral,,,7\n",
	})
	r := markClass(t, "none")
	r.Expect(t, 0, "has 3 rows", "another row for ben")
	r.ExpectAbsent(t, "another row for ann")
	wantMarks(t, same+"1,,../class/ann,", "\nben,7,oral,,,7,", "\nben,0,unknown,")
	markClass(t, "none").Expect(t, 0, "has 3 rows")
}

func TestMarkStopsIfSandboxIsBroken(t *testing.T) {
	testenv.Program(t, "sh")
	for name, script := range map[string]string{
		"never works":      "echo no namespaces >&2; exit 1",
		"drops the input":  `exec "$@" </dev/null`,
		"breaks after one": `mkdir "$0.used" && exec "$@"`,
	} {
		t.Run(name, func(t *testing.T) {
			inFolderWith(t, map[string]string{"class/ann/" + commandFile: "true", "class/ben/" + commandFile: "true", "my box": script})
			path, _ := filepath.Abs("my box")
			markClass(t, fmt.Sprintf("sh '%s'", path)).Expect(t, 1, "the sandbox does not work", "AppArmor")
			if _, err := os.Stat(filepath.Join("results", marksFile)); err == nil {
				t.Error("marks were written")
			}
		})
	}
}

// limits is a program that reports what it can do in its sandbox. Its arguments are a port and files of the test.
const limits = `import multiprocessing, os, pwd, resource, socket, sys
def tries(name, action):
    try:
        action()
        print(name)
    except OSError:
        pass
for path in sys.argv[2:]:
    tries("read " + path, lambda: open(path))
    tries("wrote " + path, lambda: open(path, "w"))
tries("connected", lambda: socket.create_connection(("127.0.0.1", sys.argv[1])))
tries("wrote inside", lambda: open("inside", "w"))
tries("shared memory", multiprocessing.Lock)
tries("has a user", lambda: pwd.getpwuid(0))
print("read-only", [os.statvfs(path).f_flag & os.ST_RDONLY for path in ("/", "/usr", "/etc")])
print("limits", [resource.getrlimit(r)[1] for r in (resource.RLIMIT_CPU, resource.RLIMIT_DATA, resource.RLIMIT_NPROC)], os.getuid() != 0)
`

func TestMarkInBubblewrap(t *testing.T) {
	probe := exec.Command("bwrap", "--unshare-all", "--ro-bind", "/", "/", "/usr/bin/python3", "-V")
	testenv.Need(t, "bubblewrap, user namespaces and /usr/bin/python3", testenv.Probe(probe))
	server, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	_, port, _ := net.SplitHostPort(server.Addr().String())
	inFolderWith(t, map[string]string{
		"class/ann/" + commandFile: "cp node.txt node.py\npython3 node.py",
		"class/ann/node.txt":       pythonNode(t, ", flush=True", "", `"get": on_get, `, ""),
		"class/ben/limits.py":      limits, "class/cat/" + commandFile: "--bind / / no-such-language", "notes": "the teacher's",
	})
	here, _ := os.Getwd()
	for _, path := range []string{"..", ".", "notes", "class/ann/node.txt"} { // only the sandbox may protect these files
		if err := os.Chmod(path, 0o777); err != nil {
			t.Fatal(err)
		}
	}
	testfile.Write(t, "class/ben/"+commandFile, fmt.Sprintf("python3 limits.py %s '%s/notes' '%[2]s/class/ann/node.txt'", port, here))
	markClass(t, "bubblewrap").Expect(t, 0)
	wantMarks(t, "ann,4,fail,gossip,", "cat,0,unknown,genesis,")
	want := "── turn 1\nwrote inside\nshared memory\nhas a user\nread-only [1, 1, 1]\nlimits [600, 2000000000, 256] True\n"
	if got := testfile.Text(t, "results/failures/ben", logFile); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestSandboxRefusesFilesThatItWouldShow(t *testing.T) {
	s, err := parseSandbox("bubblewrap")
	if err != nil || runtime.GOOS != "linux" {
		t.Skip("bubblewrap needs Linux")
	}
	if s.checkHides("/usr/src/class") == nil || s.checkHides("/usrs/class") != nil {
		t.Error("only the first class is in a folder of the system")
	}
}
