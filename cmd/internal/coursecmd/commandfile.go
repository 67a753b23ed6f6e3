package coursecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"

	"cairn/cmd/internal/cmdutil"
	"cairn/lab/class/course"
)

// commandFile contains the commands that build and start the program in its folder, one on each line.
const commandFile = "command.txt"

// solution is a student's program, with the commands that build it.
type solution struct {
	course.Program
	builds [][]string
}

// ownSolution returns the program that the words after -- start or, if there are none, the one in the current folder.
func ownSolution(words []string, timeout time.Duration) (solution, error) {
	if len(words) > 0 {
		return solution{Program: course.Program{Command: words, Timeout: timeout}}, nil
	}
	s, err := readSolution("", timeout)
	if errors.Is(err, fs.ErrNotExist) {
		return s, cmdutil.Usagef("this folder has no %s: change to the folder that `cairn course init` created, "+
			"or write the command that starts your node after --", commandFile)
	}
	if err != nil {
		return s, cmdutil.BadInput(err)
	}
	return s, nil
}

// readSolution reads the command file in a folder.
func readSolution(dir string, timeout time.Duration) (solution, error) {
	text, err := cmdutil.ReadText(filepath.Join(dir, commandFile), nil)
	if err != nil {
		return solution{}, err
	}
	var commands [][]string
	for i, line := range strings.Split(text, "\n") {
		if strings.HasPrefix(strings.TrimSpace(line), "#") {
			continue
		}
		words, err := splitWords(line)
		if err != nil {
			return solution{}, fmt.Errorf("%s, line %d: %w", commandFile, i+1, err)
		}
		if len(words) > 0 {
			commands = append(commands, portable(words, dir))
		}
	}
	n := len(commands) - 1
	if n < 0 {
		return solution{}, fmt.Errorf("%s is empty: write the command that starts the node into it", commandFile)
	}
	return solution{course.Program{Command: commands[n], Dir: dir, Timeout: timeout}, commands[:n]}, nil
}

var (
	wordPattern   = regexp.MustCompile(`(?:"[^"]*"|'[^']*'|[^\s"'])+|["']`)
	quotedPattern = regexp.MustCompile(`"[^"]*"|'[^']*'`)
	shellCommand  = regexp.MustCompile(`^(?:cd|export|set|source|\w+=.*)$`)
)

// splitWords splits a command at the spaces that are not in quotes. A backslash is an ordinary character, as in the
// paths of Windows.
func splitWords(line string) (words []string, err error) {
	for _, word := range wordPattern.FindAllString(cmdutil.AsTyped(line), -1) {
		switch {
		case word == `"` || word == "'":
			return nil, fmt.Errorf("the quote %s is not closed", word)
		case word == "#":
			return words, nil
		case len(words) == 0 && shellCommand.MatchString(word),
			slices.Contains([]string{"&&", "||", "|", "<", ">", "2>", "2>&1", "&"}, word) || strings.HasSuffix(word, ";"):
			return nil, fmt.Errorf("%s needs a shell: write each command on its own line, or use sh -c \"…\"", word)
		}
		words = append(words, quotedPattern.ReplaceAllStringFunc(word, func(q string) string { return q[1 : len(q)-1] }))
	}
	return words, nil
}

// launcherVersion matches the first argument with which Windows's launcher py selects a version of Python 3, such as
// -3, -3.12-64 or -V:3.12.
var launcherVersion = regexp.MustCompile(`^-(?:V:)?3(?:\.\d+t?)?(?:-\w+)?$`)

// portable translates a command that was written on Windows or macOS, where students often work although their teachers
// do not. The program's files are in dir.
func portable(words []string, dir string) (translated []string) {
	if runtime.GOOS == "windows" {
		return words
	}
	if words[0] == "py" || words[0] == "python" {
		args := words[1:]
		if len(args) > 0 && launcherVersion.MatchString(args[0]) {
			args = args[1:]
		}
		words = slices.Concat([]string{"python3"}, args)
	}
	for _, word := range words {
		name := strings.ReplaceAll(word, `\`, "/")
		switch files := filesNamed(os.DirFS(cmp.Or(dir, ".")), name); {
		case len(files) > 0:
			translated = append(translated, files...)
		case strings.HasPrefix(word, `.\`): // a build may create the file
			translated = append(translated, name)
		default:
			translated = append(translated, word)
		}
	}
	return translated
}

// fileName matches a relative path with a folder or an extension. Before an extension, * stands for any name, as it
// does for javac on Windows. Other words, such as `build`, may equal the name of a file by chance.
var fileName = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^(?:[\pL\pN_ .-]+/)*(?:\*\.\w+|[\pL\pN_ .-]*[./][\pL\pN_ -]+)$`)
})

// filesNamed returns the files that a name refers to on a system that ignores case.
func filesNamed(folder fs.FS, name string) []string {
	if !fileName().MatchString(name) {
		return nil
	}
	inside := strings.TrimPrefix(name, "./")
	if _, err := fs.Stat(folder, inside); err == nil {
		return []string{name}
	}
	var pattern strings.Builder
	for _, r := range inside {
		if unicode.IsLetter(r) {
			fmt.Fprintf(&pattern, "[%c%c]", unicode.ToLower(r), unicode.ToUpper(r))
		} else {
			pattern.WriteRune(r)
		}
	}
	files, _ := fs.Glob(folder, pattern.String()) // fileName allows no malformed pattern
	for i := range files {
		files[i] = strings.TrimSuffix(name, inside) + files[i]
	}
	return files
}

// build runs the commands that precede the program, and returns the first failure.
func (s solution) build(ctx context.Context) *course.Failure {
	for _, command := range s.builds {
		if _, f := s.Run(ctx, command, ""); f != nil {
			return f
		}
	}
	return nil
}
