package submission

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

type tree = map[string]string

// unpackAll returns a line for each student, with the content of the marker or the error.
func unpackAll(t *testing.T, place string) (lines []string) {
	class, err := OpenClass(place, "run")
	if err != nil {
		t.Fatal(err)
	}
	defer class.Close()
	for _, s := range class.Students {
		parent := t.TempDir()
		_ = os.Mkdir(filepath.Join(parent, "work"), 0o755)
		dir, err := s.Unpack(t.Context(), filepath.Join(parent, "work"))
		text, _ := os.ReadFile(filepath.Join(dir, "run"))
		if err != nil {
			text = []byte(err.Error())
		}
		if beside, _ := os.ReadDir(parent); len(beside) != 1 {
			t.Errorf("%s has written outside its folder: %v", s.Name, beside)
		}
		lines = append(lines, fmt.Sprintf("%s: %s", s.Name, text))
	}
	return lines
}

func TestOpenClassFindsOneProgramForEachStudent(t *testing.T) {
	for name, c := range map[string]struct {
		files tree
		want  []string // beginnings of the lines
	}{
		"folders": {
			tree{"ann/run": "a", "ann/old/run": "x", "ben/src/node/Run": "b", "cat/node.py": "", ".DS_Store": "", "__MACOSX/ann/._run": ""},
			[]string{"ann: a", "ben: b", "cat: no run"},
		},
		"a folder around the class": {tree{"task 1/ann/run": "a", "task 1/ben/run": "b"}, []string{"ann: a", "ben: b"}},
		"one student":               {tree{"ann/src/run": "a", "ann/README": ""}, []string{"ann: a"}},
		"one program":               {tree{"run": "a", "node.py": ""}, []string{"class: a"}},
		"two programs":              {tree{"ann/v1/run": "", "ann/v2/run": "", "ben/run": "b"}, []string{"ann: several programs", "ben: b"}},
		"Moodle": {
			tree{
				"Ann Lee_12_assignsubmission_file_/n.zip": zipped(`my-node\run`, "a"), "Ann Lee_12_assignsubmission_onlinetext_/t.html": "",
				"Ann Lee_13_assignsubmission_file_/run": "b",
			},
			[]string{"Ann Lee_12: a", "Ann Lee_13: b"},
		},
		"Canvas and Blackboard": {
			tree{
				"leeann_LATE_12_345_n.ZIP":              zipped("inner.zip", zipped("run", "a")),
				"T_ben_attempt_2026-01-02-03-04-05.txt": "", "T_ben_attempt_2026-01-02-03-04-05_n.zip": zipped("run", "b"),
			},
			[]string{"T_ben_attempt_2026-01-02-03-04-05: b", "leeann_LATE_12: a"},
		},
		"loose files": {
			tree{
				"müllerzoë_41_905_run": "a", "müllerzoë_41_906_report.pdf": "", "müllerzoë_41_907_report.pdf": "", "LATE_anon_x7Kq2_908_run": "b",
				"team_a3_42_909_run": "c", "Default group_assignsubmission_file_run": "d", "李明_43_910_..": "", "李明_43_text.html": "",
			},
			[]string{"Default group: d", "LATE_anon_x7Kq2: b", "müllerzoë_41: a", "team_a3_42: c", "李明_43: no run"},
		},
		"odd archives": {
			tree{"a.zip": "PK", "b.zip": zipped("../../run", "b"), "c.zip": zipped("encrypted/run", ""), "d.zip": zipped("J\x81rg/run", "d")},
			[]string{"a: a.zip: not a ZIP archive", "b: b", "c: c.zip: encrypted/run: protected by a password", "d: d"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			var members []string
			for _, name := range slices.Sorted(maps.Keys(c.files)) {
				members = append(members, name, c.files[name])
			}
			archive := filepath.Join(folderWith(t, tree{"class.zip": zipped(members...)}), "class.zip")
			for _, place := range []string{folderWith(t, c.files), archive} {
				if got := unpackAll(t, place); !slices.EqualFunc(got, c.want, strings.HasPrefix) {
					t.Errorf("%s: got %q, want %q", filepath.Base(place), got, c.want)
				}
			}
		})
	}
}

func TestUnpackRestoresNamesThatCanvasHasChanged(t *testing.T) {
	for name, c := range map[string]struct{ handedIn, want string }{
		"first attempt":      {"command.txt stage-1.py", "command.txt stage-1.py"},
		"second attempt":     {"command-1.txt new.py node-1.py stage-1-1.py", "command.txt new.py node.py stage-1.py"},
		"different numbers":  {"Command-2.txt Makefile-1 Node-12.java", "Makefile Node.java command.txt"},
		"ninth attempt":      {"command-3f2b8c1e-9a4d-4e6f-8b7a-123456789012.txt node-7.py", "command.txt node.py"},
		"several dots":       {"a-2.10-1.jar b-2.10.jar command-1.txt node-1.d.ts", "a-2.10.jar b-2.10.jar command.txt node.d.ts"},
		"a name is taken":    {"command-1.txt node-1.py node.py", "command.txt node-1.py node.py"},
		"a spare command":    {"command-1.txt command.txt stage-1.py", "command-1.txt command.txt stage-1.py"},
		"two later attempts": {"command-1.txt command-2.txt", ""},
	} {
		t.Run(name, func(t *testing.T) {
			files := tree{}
			for i, file := range strings.Fields(c.handedIn) {
				files[fmt.Sprintf("ann_11_%d_%s", 9001+i, file)] = ""
			}
			class, err := OpenClass(folderWith(t, files), "command.txt")
			if err != nil {
				t.Fatal(err)
			}
			defer class.Close()
			dir, err := class.Students[0].Unpack(t.Context(), t.TempDir())
			var got []string
			if err == nil {
				got, err = fs.Glob(os.DirFS(dir), "*")
			}
			if strings.Join(got, " ") != c.want {
				t.Errorf("got %q and %v, want %q", got, err, c.want)
			}
		})
	}
}

func TestAccount(t *testing.T) {
	for path, want := range map[string]string{
		"all.zip/Ann Lee_12_assignsubmission_file/ben_1_234_a.txt": "Ann Lee_12",
		"leeann_LATE_12_345_a_1_678_b.txt":                         "leeann_12",
		"LATE_anon_x7Kq2_link.html":                                "anon_x7Kq2",
		"T_ben_attempt_2026-01-02-03-04-05_n.zip":                  "ben",
		"group_1_2026_autumn/ann.txt":                              "",
		"lesson_27_12_2026_monday.zip/ann.txt":                     "",
		"group_1_2026_autumn/leeann_12_20260_a.txt":                "leeann_12",
		"cairn_2026_12_27_ann.txt":                                 "",
		"ann/cairn-ann.txt":                                        "",
	} {
		if got := Account(path); got != want {
			t.Errorf("%s: got %q, want %q", path, got, want)
		}
	}
}

func TestUnpackLeavesOutSymbolicLinks(t *testing.T) {
	dir := folderWith(t, tree{"ann/node.py": "", "ben/run": "b"})
	if err := os.Symlink(filepath.Join(dir, "ben", "run"), filepath.Join(dir, "ann", "run")); err != nil {
		t.Skip(err)
	}
	if got := unpackAll(t, dir); !strings.HasPrefix(got[0], "ann: no run") {
		t.Errorf("got %q", got)
	}
}

func TestUnpackLimitsTheSize(t *testing.T) {
	c := &copier{left: 1000}
	dir := folderWith(t, tree{"large.zip": zipped("run", strings.Repeat("0", 1001))})
	if err := c.unpack(t.Context(), filepath.Join(dir, "large.zip")); err == nil || !strings.Contains(err.Error(), "more than 200 MB") {
		t.Errorf("got %v", err)
	}
}
