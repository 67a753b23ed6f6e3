package catalogue

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"cairn/lab/class/exercise"
	"cairn/lab/class/lesson"
	"cairn/lab/terms"
	"cairn/test/testfile"
)

// folders lists where texts are marked, in the order of the template: the most important texts come first.
var folders = []string{"lab/class/lesson", "web/src/lesson", "lab/class", "cmd/internal/labcmd", "rpc/web", "web/src"}

const templateHeader = `# The texts of Cairn's lesson, its glossary and its worksheet.
#
# Open this file with a translator's tool, or copy it to a file such as pt.po, and fill in Language and each msgstr.
# Keep the names in {braces}: the page replaces them. Then run: cairn lab page DIRECTORY --language pt.po
#, fuzzy
msgid ""
msgstr ""
"Project-Id-Version: Cairn lesson\n"
"PO-Revision-Date: YEAR-MO-DA HO:MI+ZONE\n"
"Last-Translator: \n"
"Language-Team: \n"
"Language: \n"
"MIME-Version: 1.0\n"
"Content-Type: text/plain; charset=UTF-8\n"
"Content-Transfer-Encoding: 8bit\n"
"Plural-Forms: nplurals=2; plural=(n != 1);\n"

#. Optional: a short note on who translated the lesson, which the page and the worksheet show.
msgid "translator-credits"
msgstr ""
`

func TestTemplateIsUpToDate(t *testing.T) {
	x := &extractor{t: t}
	for _, c := range lesson.Chapters {
		x.addChoices(c, c.Question, c.Choices)
		x.addChoices(c, c.Closing.Question, c.Closing.Choices)
	}
	x.addSources(os.DirFS("../../.."))
	for _, match := range textPattern.FindAllString(string(exercise.Worksheet), -1) {
		x.add(entry{id: textIn(match)}, "lab/class/exercise/worksheet.html", "")
	}
	for _, term := range terms.All() {
		const note = "The term, then the other words that open its definition, with commas between them. List plurals and inflected forms too."
		x.add(entry{context: "glossary", id: strings.Join(append([]string{term.Name}, term.Also...), ", ")}, "lab/terms/terms.json", note)
		x.add(entry{id: term.Definition}, "lab/terms/terms.json", "")
	}
	want := templateHeader
	for _, m := range x.messages {
		want += "\n" + m.String()
		if m.plural == "" && countedNoun.MatchString(m.id) {
			t.Errorf("%s: %q needs plural forms: use tn", m.files[0], m.id)
		}
	}
	testfile.Golden(t, "lesson.pot", want, "run `make lesson-text`")
}

// countedNoun matches a placeholder before a noun whose form depends on the number in many languages.
var countedNoun = regexp.MustCompile(`\} (?:blocks|nodes|payments|runs|seconds|tries|validators|votes)\b`)

// message is an entry of the template.
type message struct {
	entry
	files []string
	note  string
}

func (m *message) String() string {
	var b strings.Builder
	line := func(keyword, text string) {
		if text != "" {
			fmt.Fprintf(&b, "%s \"%s\"\n", keyword, strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`).Replace(text))
		}
	}
	if m.note != "" {
		fmt.Fprintf(&b, "#. %s\n", m.note)
	}
	fmt.Fprintf(&b, "#: %s\n", strings.Join(m.files, " "))
	if len(placeholders("", m.id, m.plural)) > 0 {
		b.WriteString("#, python-brace-format\n") // makes translators' tools check the placeholders
	}
	line("msgctxt", m.context)
	line("msgid", m.id)
	line("msgid_plural", m.plural)
	if m.plural == "" {
		return b.String() + "msgstr \"\"\n"
	}
	return b.String() + "msgstr[0] \"\"\nmsgstr[1] \"\"\n"
}

type extractor struct {
	t        *testing.T
	messages []*message
}

func (ex *extractor) add(e entry, file, note string) {
	i := slices.IndexFunc(ex.messages, func(m *message) bool { return m.key() == e.key() })
	if i < 0 {
		i, ex.messages = len(ex.messages), append(ex.messages, &message{entry: e})
	}
	m := ex.messages[i]
	if m.plural != e.plural {
		ex.t.Errorf("%s: %q has another plural in %s", file, e.id, m.files[0])
	}
	if !slices.Contains(m.files, file) {
		m.files = append(m.files, file)
	}
	m.note = cmp.Or(m.note, note)
}

// addChoices adds the choices that are not numbers, in the context in which the page looks them up.
func (ex *extractor) addChoices(c *lesson.Chapter, question string, choices []string) {
	for _, choice := range choices {
		if _, err := strconv.Atoi(choice); err != nil {
			ex.add(entry{context: "chapter " + c.Name, id: choice}, "lab/class/lesson", "An answer to: "+question)
		}
	}
}

func (ex *extractor) addSources(root fs.FS) {
	done := map[string]bool{"web/src/text/catalogue.ts": true}
	for _, folder := range folders {
		err := fs.WalkDir(root, folder, func(file string, _ fs.DirEntry, err error) error {
			calls := callPatterns[path.Ext(file)]
			if err != nil || calls == nil || done[file] || strings.Contains(file, "/dist/") || strings.HasSuffix(file, "_test.go") {
				return err
			}
			done[file] = true
			source, err := fs.ReadFile(root, file)
			ex.addCalls(file, string(source), calls)
			return err
		})
		if err != nil {
			ex.t.Fatal(err)
		}
	}
}

const literal = `'(?:[^'\\\n]|\\.)*'|"(?:[^"\\\n]|\\.)*"`

var (
	scriptCall   = regexp.MustCompile(`(function |\w\.)?\b(t|tn|tc|rich)\(`)
	callPatterns = map[string]*regexp.Regexp{
		".go": regexp.MustCompile(`()\bphrase\.(Mark|New|Count)\(`), ".js": scriptCall, ".ts": scriptCall, ".tsx": scriptCall,
	}
	literalPattern  = regexp.MustCompile(literal)
	argumentPattern = regexp.MustCompile(`^\s*(?:` + literal + `)(?:\s*\+\s*(?:` + literal + `))*\s*[,)]`)
	notePattern     = regexp.MustCompile(`Translators: (.*?)(?: \*/\}?)?\n.*$`)
)

func (ex *extractor) addCalls(file, source string, calls *regexp.Regexp) {
	for _, at := range calls.FindAllStringSubmatchIndex(source, -1) {
		if at[3] > at[2] { // a declaration, or a method of the same name
			continue
		}
		before, rest := source[:at[0]], source[at[1]:]
		var e entry
		arguments := []*string{&e.id}
		switch source[at[4]:at[5]] {
		case "tn", "Count":
			arguments = []*string{&e.id, &e.plural}
		case "tc":
			arguments = []*string{&e.context, &e.id}
		}
		for _, text := range arguments {
			argument := argumentPattern.FindString(rest)
			*text, rest = valueOf(argument), rest[len(argument):]
			if *text == "" {
				ex.t.Fatalf("%s:%d: a text for the catalogue must be a string literal", file, 1+strings.Count(before, "\n"))
			}
		}
		note := ""
		if found := notePattern.FindStringSubmatch(before[max(0, len(before)-400):]); found != nil {
			note = found[1]
		}
		ex.add(e, file, note)
	}
}

// valueOf returns the value of a sum of string literals in Go or JavaScript.
func valueOf(sum string) (value string) {
	for _, part := range literalPattern.FindAllString(sum, -1) {
		if part[0] == '\'' {
			part = `"` + strings.NewReplacer(`\'`, `'`, `"`, `\"`).Replace(part[1:len(part)-1]) + `"`
		}
		text, err := strconv.Unquote(part)
		if err != nil {
			return ""
		}
		value += text
	}
	return value
}
