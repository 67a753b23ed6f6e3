package coursecmd

import (
	"embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/docs"
)

// starterFiles contains the first programs. The suffix .txt hides those in Go from the go command.
//
//go:embed starter
var starterFiles embed.FS

// starter is the first program in one language.
type starter struct {
	files    []string
	commands string // content of the command file
}

var starters = map[string]starter{
	"python":     {[]string{"node.py"}, "python3 node.py\n"},
	"javascript": {[]string{"node.cjs"}, "node node.cjs\n"},
	"go":         {[]string{"main.go.txt", "go.mod.txt"}, "go build -buildvcs=false -o mynode.exe\n./mynode.exe\n"},
	"java":       {[]string{"Node.java"}, "javac -encoding UTF-8 Node.java\njava -cp . Node\n"},
}

const guideFile = "GUIDE.md"

func initCommand() *cobra.Command {
	return &cobra.Command{
		Use: "init python|javascript|go|java FOLDER", Short: "Create a folder with the guide and a first program",
		Example: "  cairn course init python my-node", Args: cmdutil.ExactArgs("LANGUAGE", "FOLDER"), RunE: cmdutil.RunE(runInit),
	}
}

func runInit(env *cmdutil.Env, args []string) error {
	s, known := starters[strings.ToLower(args[0])]
	if !known {
		return cmdutil.Usagef("no first program in %q: choose python, javascript, go or java; for another language, translate one, and edit %s",
			args[0], commandFile)
	}
	dir := args[1]
	if err := makeEmptyFolder(dir); err != nil {
		return err
	}
	if runtime.GOOS == "windows" {
		s.commands = strings.Replace(s.commands, "python3", "py", 1)
	}
	guide, err := docs.Pages.ReadFile("course.md")
	err = errors.Join(err, writeFile(dir, guideFile, guide), writeFile(dir, commandFile, []byte(s.commands)))
	for _, name := range s.files {
		text, readErr := starterFiles.ReadFile("starter/" + name)
		err = errors.Join(err, readErr, writeFile(dir, strings.TrimSuffix(name, ".txt"), text))
	}
	if err != nil {
		return err
	}
	return env.PrintDone(fmt.Sprintf("next: cd %s, read %s, and run `cairn course test`", cmdutil.ShellQuote(dir), guideFile))
}

// makeEmptyFolder creates a folder. It accepts an existing one that has only hidden files, such as a new git
// repository.
func makeEmptyFolder(dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return cmdutil.BadInput(err)
	}
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), ".") {
			return cmdutil.BadInput(fmt.Errorf("%s already contains %s: choose a new folder", dir, e.Name()))
		}
	}
	return err
}

func writeFile(dir, name string, content []byte) error {
	return os.WriteFile(filepath.Join(dir, name), content, 0o644)
}
