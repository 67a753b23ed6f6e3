package layers_test

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"cairn/test/testfile"
)

// floors maps each folder in the picture of ARCHITECTURE.md to its floor.
var floors = readFloors("../../ARCHITECTURE.md")

// beside lists the other folders of the root.
var beside = []string{"docs", "examples", "packaging", "test", "tools", "web"}

// pictureLine matches a folder in the picture. Only the first folder of a floor has the number.
var pictureLine = regexp.MustCompile(`(?m)^(\d| )  (\w+)  `)

func readFloors(name string) map[string]int {
	page, err := os.ReadFile(name)
	if err != nil {
		panic(err)
	}
	_, section, _ := strings.Cut(string(page), "## The floors")
	found, floor := map[string]int{}, 0
	for _, line := range pictureLine.FindAllStringSubmatch(section, -1) {
		if number, err := strconv.Atoi(line[1]); err == nil {
			floor = number
		}
		found[line[2]] = floor
	}
	return found
}

// floorViolation returns why the floors forbid that one package imports another, or "".
func floorViolation(importer, imported string) string {
	from, to := topFolder(importer), topFolder(imported)
	fromFloor, fromHasFloor := floors[from]
	toFloor, toHasFloor := floors[to]
	switch {
	case from == to, from == "test", from == "cmd" && to == "docs":
		return ""
	case !toHasFloor:
		return to + " is on no floor"
	case to == "cmd", to == "lab" && from != "cmd":
		return "only cmd imports " + to
	case fromHasFloor && toFloor >= fromFloor:
		return fmt.Sprintf("floor %d is not below floor %d", toFloor, fromFloor)
	}
	return ""
}

func TestInspectRejectsImportsAgainstTheFloors(t *testing.T) {
	for _, c := range []sample{
		importing("chain/block.go", "cairn/node", "floor 1 is not below floor 0"),
		importing("p2p/gossip.go", "cairn/store", "floor 2 is not below floor 2"),
		importing("p2p/gossip.go", "cairn/converge/verdict", "floor 2 is not below floor 2"),
		importing("store/disk.go", "cairn/wallet/classmate", "floor 3 is not below floor 2"),
		importing("internal/dirlock/lock.go", "cairn/chain", "floor 0 is not below floor 0"),
		importing("daemon/node.go", "cairn/lab/scenario", "only cmd imports lab"),
		importing("examples/tinychain/main.go", "cairn/lab/scenario", "only cmd imports lab"),
		importing("lab/plan.go", "cairn/cmd/internal/flagname", "only cmd imports cmd"),
		importing("lab/plan.go", "cairn/docs", "docs is on no floor"),
		importing("cmd/cairn/topics.go", "cairn/docs", ""),
		importing("cmd/internal/labcmd/lab.go", "cairn/lab", ""),
		importing("examples/tinychain/main.go", "cairn/store", ""),
		importing("daemon/node_test.go", "cairn/lab/scenario", ""),
	} {
		c.check(t)
	}
}

// packageFolders returns the folders with Go files, also in nested modules.
func packageFolders(t *testing.T) (folders []string) {
	err := fs.WalkDir(os.DirFS("../.."), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && slices.Contains([]string{".git", "bin", "node_modules", "testdata"}, d.Name()):
			return fs.SkipDir
		case path.Ext(name) == ".go" && !slices.Contains(folders, path.Dir(name)):
			folders = append(folders, path.Dir(name))
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return folders
}

func TestArchitectureNamesEveryFolderOfTheRoot(t *testing.T) {
	folders := packageFolders(t)
	for _, folder := range folders {
		if _, hasFloor := floors[topFolder(folder)]; !hasFloor && !slices.Contains(beside, topFolder(folder)) {
			t.Errorf("%s is on no floor of ARCHITECTURE.md: move it below the folder of its subject", folder)
		}
	}
	for folder := range floors {
		if !slices.Contains(folders, folder) {
			t.Errorf("ARCHITECTURE.md names %s, which is no package", folder)
		}
	}
}

// partLine matches a row in the section "Parts" of a doc.go.
var partLine = regexp.MustCompile(`(?m)^//\t(\S+)  `)

func TestDocFilesNameTheirParts(t *testing.T) {
	folders, named := packageFolders(t), map[string]bool{}
	for _, folder := range folders {
		if _, err := os.Stat(path.Join("../..", folder, "doc.go")); err != nil {
			continue
		}
		_, section, _ := strings.Cut(testfile.Text(t, "../..", folder, "doc.go"), "// # Parts\n")
		for _, line := range partLine.FindAllStringSubmatch(section, -1) {
			part := path.Join(folder, line[1])
			named[part] = true
			if _, err := os.Stat(path.Join("../..", part)); err != nil {
				t.Errorf("%s/doc.go names a part that does not exist: %v", folder, err)
			}
		}
	}
	for _, folder := range folders {
		if folder != topFolder(folder) && !named[folder] {
			t.Errorf("name %s under \"Parts\" in %s/doc.go", folder, topFolder(folder))
		}
	}
}
