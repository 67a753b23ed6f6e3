package catalogue

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/leonelquinteros/gotext"

	"cairn/internal/sheet"
)

// entry is an entry of a PO file.
type entry struct {
	*block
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
//
// Package gotext decodes them. It skips lines that it does not understand, and ignores the flag "fuzzy", so a splitter
// checks the syntax first.
func parse(data []byte) ([]*entry, error) {
	if bytes.HasPrefix(data, []byte("\xde\x12\x04\x95")) {
		return nil, errors.New("this is a compiled MO file: use the PO file from which it was made")
	}
	text, err := sheet.Decode(data)
	if err != nil {
		return nil, err
	}
	blocks, err := split(text)
	if err != nil {
		return nil, err
	}
	var entries []*entry
	lines := map[string]int{}
	for _, b := range blocks {
		e := b.decode()
		if first := lines[e.key()]; first > 0 {
			return nil, fmt.Errorf("line %d repeats the entry of line %d: delete one of them", e.line, first)
		}
		lines[e.key()] = e.line
		entries = append(entries, e)
	}
	return entries, nil
}

// block contains the lines of one entry.
type block struct {
	line   int // number of the first line after the comments
	fuzzy  bool
	source []string
}

// lineNumberOf returns the number of the first line that contains a text, or else that of the entry.
func (b *block) lineNumberOf(text string) int {
	return b.line + max(0, slices.IndexFunc(b.source, func(line string) bool { return strings.Contains(line, text) }))
}

func (b *block) decode() *entry {
	// With a context, gotext does not interpret the header. It would panic on some plural rules.
	const noContext = "\x04"
	po := gotext.NewPo()
	po.Parse(fmt.Appendf(nil, "msgctxt %q\n%s", noContext, strings.Join(b.source, "\n")))
	e := &entry{block: b}
	for context, translations := range po.GetDomain().GetCtxTranslations() {
		for _, t := range translations {
			if len(t.Trs) == 0 {
				continue
			}
			e.context, e.id, e.plural = strings.TrimPrefix(context, noContext), t.ID, t.PluralID
			for i := range len(t.Trs) {
				e.forms = append(e.forms, t.Trs[i])
			}
		}
	}
	return e
}

// splitter divides a PO file into blocks.
type splitter struct {
	blocks []*block
	last   string // the last keyword
	fuzzy  bool   // whether the comments since then contain that flag
}

func split(text string) ([]*block, error) {
	var s splitter
	for i, line := range strings.Split(text, "\n") {
		if err := s.parseLine(i+1, strings.TrimSpace(line)); err != nil {
			return nil, fmt.Errorf("line %d: %w", i+1, err)
		}
	}
	if !s.isEntryComplete() {
		return nil, fmt.Errorf("line %d: the file ends before the msgstr of this entry", s.blocks[len(s.blocks)-1].line)
	}
	return s.blocks, nil
}

var (
	keywordPattern = regexp.MustCompile(`^(msgctxt|msgid_plural|msgid|msgstr\[\d\]|msgstr)?\s*`)
	fuzzyPattern   = regexp.MustCompile(`^#(,.*)?,\s*fuzzy\s*(,|$)`)
)

func (s *splitter) parseLine(number int, line string) error {
	switch {
	case strings.HasPrefix(line, "#~"): // an obsolete entry, to which the flags above it belong
		s.fuzzy = false
		return nil
	case line == "" || line[0] == '#':
		s.fuzzy = s.fuzzy || fuzzyPattern.MatchString(line)
		return nil
	}
	match := keywordPattern.FindStringSubmatch(line)
	keyword, quoted := match[1], line[len(match[0]):]
	if keyword == "" && (line[0] != '"' || s.last == "") {
		return errors.New(`expected msgid, msgstr, a comment that begins with #, or a continued text in "quotes"`)
	}
	_, err := strconv.Unquote(quoted)
	if err != nil || quoted[0] != '"' {
		return errors.New(`a text must begin and end with a straight quote ("); inside it, write \" for " and \\ for \`)
	}
	if keyword != "" {
		if err := s.acceptKeyword(number, keyword); err != nil {
			return err
		}
	}
	b := s.blocks[len(s.blocks)-1]
	b.source = append(b.source, line)
	return nil
}

// acceptKeyword checks that a keyword may follow the last one, and starts a new block if that one completed an entry.
func (s *splitter) acceptKeyword(number int, keyword string) error {
	if expected := s.expectedKeywords(); !slices.Contains(expected, keyword) {
		return fmt.Errorf("expected %s, not %s", expected[0], keyword)
	}
	if s.isEntryComplete() && !strings.HasPrefix(keyword, "msgstr") {
		s.blocks = append(s.blocks, &block{line: number, fuzzy: s.fuzzy})
	}
	s.last, s.fuzzy = keyword, false
	return nil
}

func (s *splitter) isEntryComplete() bool { return s.last == "" || strings.HasPrefix(s.last, "msgstr") }

// expectedKeywords returns the keywords that may come next, the most likely one first.
func (s *splitter) expectedKeywords() []string {
	switch s.last {
	case "", "msgstr":
		return []string{"msgid", "msgctxt"}
	case "msgctxt":
		return []string{"msgid"}
	case "msgid":
		return []string{"msgstr", "msgid_plural"}
	case "msgid_plural":
		return []string{"msgstr[0]"}
	}
	return []string{fmt.Sprintf("msgstr[%c]", s.last[len("msgstr[")]+1), "msgid", "msgctxt"}
}
