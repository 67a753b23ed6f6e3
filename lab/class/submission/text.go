package submission

import (
	"bytes"
	"encoding/xml"
	"regexp"
	"strings"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"cairn/internal/sheet"
)

// decode returns the text of a file, or false if the file is not text. A text that is neither UTF-8 nor UTF-16 is read
// as Windows-1252. That guess is harmless here, because a link has a checksum.
func decode(data []byte) (text string, ok bool) {
	text, err := sheet.Decode(data)
	if err != nil && bytes.IndexByte(data, 0) < 0 {
		text, err = sheet.Decode([]byte(fromWindows(data)))
	}
	return text, err == nil
}

func fromWindows(data []byte) string {
	text, _ := charmap.Windows1252.NewDecoder().Bytes(data) // invalid bytes become U+FFFD
	return string(text)
}

// inBinary returns the ways to read a binary file that show the beginning of a link. Files such as .doc, .xls and .msg
// contain their text in Windows-1252 or UTF-16.
func inBinary(data []byte) (texts []string) {
	// A line break may interrupt either of these words, but not both.
	if bytes.Contains(data, []byte("run=")) || bytes.Contains(data, []byte(magic)) {
		texts = append(texts, string(data), fromWindows(data))
	}
	if bytes.Contains(data, []byte("r\x00u\x00n\x00=")) || bytes.Contains(data, []byte("H\x004\x00s\x00I")) {
		for offset := range 2 {
			// Invalid bytes become U+FFFD.
			text, _ := unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM).NewDecoder().Bytes(data[offset:])
			texts = append(texts, string(text))
		}
	}
	return texts
}

// readings returns a text as it is, and without its markup if it may have any. Both are needed: markup can interrupt
// a link, but it can also contain one, as the target of a hyperlink.
func readings(text string) []string {
	switch {
	case strings.HasPrefix(text, `{\rtf`):
		return []string{text, withoutRTF(text)}
	case strings.ContainsAny(text, "<&"):
		return []string{text, withoutTags(text)}
	}
	return []string{text}
}

// withoutTags returns the character data of an XML or HTML text. It continues after errors, because HTML is seldom
// well-formed.
func withoutTags(text string) string {
	var plain strings.Builder
	deleted := false // whether the previous tag begins text that Word keeps as a tracked deletion
	const maxErrors = 10_000
	for rest, tries := strings.NewReader(text), 0; rest.Len() > 0 && tries < maxErrors; tries++ {
		d := xml.NewDecoder(rest)
		d.Strict, d.Entity = false, xml.HTMLEntity
		for token, err := d.RawToken(); err == nil; token, err = d.RawToken() {
			switch token := token.(type) {
			case xml.StartElement:
				deleted = token.Name.Local == "delText"
				if token.Name.Local == "noBreakHyphen" {
					plain.WriteByte('-')
				}
			case xml.CharData:
				if !deleted {
					plain.Write(token)
				}
			}
		}
	}
	return plain.String()
}

// rtfMarkup matches a brace or a control word of RTF. A Unicode character is followed by a substitute for old programs.
var rtfMarkup = regexp.MustCompile(`\\u-?\d+ ?(?:\\'..|\?)?|\\'..|\\[a-zA-Z]+-?\d* ?|\\[^a-zA-Z]|[{}]`)

// rtfDashes contains the first six bytes of the control words for the characters that can replace a hyphen.
var rtfDashes = map[string]string{
	`\_`: "-", `\u8208`: "-", `\u8209`: "-", `\u8722`: "-",
	`\'96`: "–", `\u8211`: "–", `\endas`: "–",
	`\'97`: "—", `\u8212`: "—", `\emdas`: "—",
}

// withoutRTF returns the text of an RTF document. Of the escaped characters, it keeps only the dashes.
func withoutRTF(text string) string {
	return rtfMarkup.ReplaceAllStringFunc(text, func(word string) string { return rtfDashes[word[:min(len(word), len(`\u8211`))]] })
}
