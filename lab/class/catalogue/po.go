package catalogue

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"cairn/internal/sheet"
)

// entry is an entry of a PO file.
type entry struct {
	line    int // number of the first line after the comments
	fuzzy   bool
	source  []string // the lines without comments
	context string
	id      string
	plural  string
	forms   []string // msgstr, or msgstr[0], msgstr[1] and so on
}

// key identifies the entry in a file, and in web.Translation.Texts.
func (e *entry) key() string {
	if e.context == "" {
		return e.id
	}
	return e.context + "\x04" + e.id
}

func (e *entry) isTranslated() bool { return strings.TrimSpace(strings.Join(e.forms, "")) != "" }

// parse returns the entries of a PO file, including the header, whose key is empty.
func parse(data []byte) ([]*entry, error) {
	if bytes.HasPrefix(data, []byte("\xde\x12\x04\x95")) {
		return nil, errors.New("this is a compiled MO file: use the PO file from which it was made")
	}
	text, err := sheet.Decode(data)
	if err != nil {
		return nil, err
	}
	entries, err := parseEntries(text)
	if err != nil {
		return nil, err
	}
	lines := map[string]int{}
	for _, e := range entries {
		if first := lines[e.key()]; first > 0 {
			return nil, fmt.Errorf("line %d repeats the entry of line %d: delete one of them", e.line, first)
		}
		lines[e.key()] = e.line
	}
	return entries, nil
}

// lineNumberOf returns the number of the first line that contains a text, or else that of the entry.
func (e *entry) lineNumberOf(text string) int {
	return e.line + max(0, slices.IndexFunc(e.source, func(line string) bool { return strings.Contains(line, text) }))
}

// appendText adds a text to the part of the entry that a keyword has begun.
func (e *entry) appendText(keyword, text string) {
	switch keyword {
	case "msgctxt":
		e.context += text
	case "msgid":
		e.id += text
	case "msgid_plural":
		e.plural += text
	default:
		e.forms[len(e.forms)-1] += text
	}
}

// parser reads a PO file line by line.
type parser struct {
	entries []*entry
	last    string // the last keyword
	fuzzy   bool   // whether the comments since then contain that flag
}

func parseEntries(text string) ([]*entry, error) {
	var p parser
	for i, line := range strings.Split(text, "\n") {
		if err := p.parseLine(i+1, strings.TrimSpace(line)); err != nil {
			return nil, fmt.Errorf("line %d: %w", i+1, err)
		}
	}
	if !p.isEntryComplete() {
		return nil, fmt.Errorf("line %d: the file ends before the msgstr of this entry", p.entries[len(p.entries)-1].line)
	}
	return p.entries, nil
}

var (
	keywordPattern = regexp.MustCompile(`^(msgctxt|msgid_plural|msgid|msgstr\[\d\]|msgstr)?\s*`)
	fuzzyPattern   = regexp.MustCompile(`^#(,.*)?,\s*fuzzy\s*(,|$)`)
)

func (p *parser) parseLine(number int, line string) error {
	switch {
	case strings.HasPrefix(line, "#~"): // an obsolete entry, to which the flags above it belong
		p.fuzzy = false
		return nil
	case line == "" || line[0] == '#':
		p.fuzzy = p.fuzzy || fuzzyPattern.MatchString(line)
		return nil
	}
	match := keywordPattern.FindStringSubmatch(line)
	keyword, quoted := match[1], line[len(match[0]):]
	if keyword == "" && (line[0] != '"' || p.last == "") {
		return errors.New(`expected msgid, msgstr, a comment that begins with #, or a continued text in "quotes"`)
	}
	text, err := strconv.Unquote(quoted)
	if err != nil || quoted[0] != '"' {
		return errors.New(`a text must begin and end with a straight quote ("); inside it, write \" for " and \\ for \`)
	}
	if keyword != "" {
		if err := p.acceptKeyword(number, keyword); err != nil {
			return err
		}
	}
	e := p.entries[len(p.entries)-1]
	if strings.HasPrefix(keyword, "msgstr") {
		e.forms = append(e.forms, "")
	}
	e.source = append(e.source, line)
	e.appendText(p.last, text)
	return nil
}

// acceptKeyword checks that a keyword may follow the last one, and starts a new entry after a complete one.
func (p *parser) acceptKeyword(number int, keyword string) error {
	if expected := p.expectedKeywords(); !slices.Contains(expected, keyword) {
		return fmt.Errorf("expected %s, not %s", expected[0], keyword)
	}
	if p.isEntryComplete() && !strings.HasPrefix(keyword, "msgstr") {
		p.entries = append(p.entries, &entry{line: number, fuzzy: p.fuzzy})
	}
	p.last, p.fuzzy = keyword, false
	return nil
}

func (p *parser) isEntryComplete() bool { return p.last == "" || strings.HasPrefix(p.last, "msgstr") }

// expectedKeywords returns the keywords that may come next, the most likely one first.
func (p *parser) expectedKeywords() []string {
	switch p.last {
	case "", "msgstr":
		return []string{"msgid", "msgctxt"}
	case "msgctxt":
		return []string{"msgid"}
	case "msgid":
		return []string{"msgstr", "msgid_plural"}
	case "msgid_plural":
		return []string{"msgstr[0]"}
	}
	return []string{fmt.Sprintf("msgstr[%c]", p.last[len("msgstr[")]+1), "msgid", "msgctxt"}
}
