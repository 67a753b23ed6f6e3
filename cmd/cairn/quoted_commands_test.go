package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

var quotedCommand = regexp.MustCompile("`cairn ([^`\n]+)`")

// TestCommandsQuotedInDocsAndMessagesExist checks that all commands quoted in docs, alert rules, messages and comments
// exist.
func TestCommandsQuotedInDocsAndMessagesExist(t *testing.T) {
	root := rootCommand()
	root.InitDefaultCompletionCmd("bash")
	root.InitDefaultHelpCmd()
	seen := 0
	err := filepath.WalkDir(filepath.Join("..", ".."), func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains([]string{"bin", "node_modules"}, entry.Name()):
			return fs.SkipDir
		case entry.IsDir() || strings.HasSuffix(path, "_test.go") || !slices.Contains([]string{".go", ".md", ".yml"}, filepath.Ext(path)):
			return nil
		}
		text, err := os.ReadFile(path)
		for _, quoted := range quotedCommand.FindAllStringSubmatch(string(text), -1) {
			seen++
			if unknown := unknownWord(root, strings.Fields(quoted[1])); unknown != "" {
				t.Errorf("%s: %s: there is no %s", path, quoted[0], unknown)
			}
		}
		return err
	})
	if err != nil || seen < 100 {
		t.Errorf("%d commands were found: %v", seen, err)
	}
}

var lowerCase = regexp.MustCompile(`^[a-z]`)

// unknownWord returns the first word that is neither a command nor a flag, or "" if there is none.
func unknownWord(root *cobra.Command, words []string) string {
	cmd, rest, err := root.Find(words)
	if err != nil || cmd.HasSubCommands() && len(rest) > 0 && lowerCase.MatchString(rest[0]) {
		return rest[0]
	}
	cmd.InitDefaultHelpFlag()
	cmd.InitDefaultVersionFlag()
	for _, word := range rest {
		name, isFlag := strings.CutPrefix(word, "--")
		name, _, _ = strings.Cut(name, "=")
		if isFlag && name != "" && cmd.Flag(name) == nil {
			return word
		}
	}
	return ""
}
