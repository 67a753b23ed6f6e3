package coursecmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"time"

	"cairn/cmd/internal/class/course"
	"cairn/cmd/internal/cmdutil"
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
			commands = append(commands, portable(words))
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
		case slices.Contains([]string{"&&", "||", "|", "<", ">", "2>", "2>&1", "&"}, word) || strings.HasSuffix(word, ";"):
			return nil, fmt.Errorf("%s needs a shell: write each command on its own line, or use sh -c \"…\"", word)
		}
		words = append(words, quotedPattern.ReplaceAllStringFunc(word, func(q string) string { return q[1 : len(q)-1] }))
	}
	return words, nil
}

// portable translates a command that was written on Windows, where students often work although their teachers do not.
func portable(words []string) []string {
	if runtime.GOOS == "windows" {
		return words
	}
	if words[0] == "py" || words[0] == "python" {
		words = slices.Concat([]string{"python3"}, slices.DeleteFunc(words[1:], func(w string) bool { return w == "-3" }))
	}
	for i, word := range words {
		if strings.HasPrefix(word, `.\`) {
			words[i] = strings.ReplaceAll(word, `\`, "/")
		}
	}
	return words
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
