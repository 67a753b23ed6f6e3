package web

import (
	"bytes"
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"fmt"
	"html"
	"io/fs"
	"regexp"
	"strings"

	"cairn/internal/phrase"
)

//go:embed dist/index.html
var indexHTML string

// startupScript updates the element of [status]. It is always inlined, so that it runs even if the page's other files
// do not load.
//
//go:embed dist/startup.js
var startupScript string

// Patterns for the parts of index.html that are replaced to combine the page in a single file.
var (
	titlePart  = regexp.MustCompile(`<title>.*</title>`)
	bodyPart   = regexp.MustCompile(`<div id="page"></div>`)
	iconPart   = regexp.MustCompile(`href="\./(assets/[^"]+\.svg)"`)
	scriptPart = regexp.MustCompile(`<script type="module" crossorigin src="\./(assets/[^"]+\.js)"></script>`)
	stylePart  = regexp.MustCompile(`<link rel="stylesheet" crossorigin href="\./(assets/[^"]+\.css)">`)
)

// File returns the web page as a single HTML file, which needs no server and makes no requests. The page shows the
// given recording: JSON in the format of web/src/sources/replaySource.ts, with each < escaped as \u003c, as
// json.Marshal does.
func File(title string, recording []byte) ([]byte, error) {
	held, err := data("recording", recording)
	if err != nil {
		return nil, err
	}
	return single(title, "", status(nil, "Loading the report …"), held, "")
}

// data returns a script element with the given id, which contains JSON for the page.
func data(id string, json []byte) (string, error) {
	if bytes.ContainsRune(json, '<') {
		return "", fmt.Errorf("the %s could end its element: write < as \\u003c", id)
	}
	return `<script type="application/json" id="` + id + `">` + string(json) + "</script>", nil
}

// inside escapes JavaScript for an inline script element: no text in the script may close the element or start an
// HTML comment. In strings and regular expressions, the added backslash does not change the meaning.
var inside = strings.NewReplacer("</script", `<\/script`, "<!--", `<\!--`)

// single combines all parts of the page in one HTML file. The parameter first is the HTML that browsers show until
// the script has started. The parameters before and behind are inserted before and after the script. The parameter
// scripts contains additional sources for the script-src directive of the Content-Security-Policy.
func single(title, scripts, first, before, behind string) ([]byte, error) {
	icon, err := part(iconPart)
	if err != nil {
		return nil, err
	}
	script, err := part(scriptPart)
	if err != nil {
		return nil, err
	}
	style, err := part(stylePart)
	if err != nil {
		return nil, err
	}
	script = inside.Replace(script)
	policy := fmt.Sprintf("default-src 'none'; script-src %s %s%s; style-src %s; img-src data:; base-uri 'none'; form-action 'none'",
		digest(startupScript), digest(script), scripts, digest(style))

	page := indexHTML
	put := func(at *regexp.Regexp, text string) { page = at.ReplaceAllLiteralString(page, text) }
	put(titlePart, meta(policy, title))
	put(iconPart, `href="data:image/svg+xml;base64,`+base64.StdEncoding.EncodeToString([]byte(icon))+`"`)
	put(stylePart, "<style>"+style+"</style>")
	put(scriptPart, "")
	// The attribute async lets the script start before the browser has received the elements after it.
	put(bodyPart, body(first)+before+`<script type="module" async>`+script+"</script>"+behind)
	return []byte(page), nil
}

// status returns the element that shows whether the page is starting. Its initial text is for viewers that run no
// scripts. The startup script replaces it with loading, or with the reason why the page did not start.
func status(t *Translation, loading string) string {
	blocked := phrase.Mark("This page cannot start, because scripts are blocked here. Download it, and open it in a browser.")
	return `<p id="startup" role="status" data-loading="` + html.EscapeString(t.Text(loading)) + `">` +
		html.EscapeString(t.Text(blocked)) + "</p>"
}

// body returns the page's root element with the placeholder first, which must include the element of [status],
// followed by the startup script.
func body(first string) string {
	return `<div id="page">` + first + "</div>\n    <script>" + startupScript + "</script>\n    "
}

// meta returns a title element, and a meta element that contains the given Content-Security-Policy. The meta element
// is needed if the server does not send the policy as a header.
func meta(policy, title string) string {
	return `<meta http-equiv="Content-Security-Policy" content="` + policy + `">` + "\n    <title>" + html.EscapeString(title) + "</title>"
}

// part returns the content of a file that index.html refers to. The parameter at is a regular expression; its first
// group matches the name of the file.
func part(at *regexp.Regexp) (string, error) {
	found := at.FindStringSubmatch(indexHTML)
	if found == nil {
		return "", fmt.Errorf("index.html of the page has no %s", at)
	}
	text, err := fs.ReadFile(dist, "dist/"+found[1])
	return string(text), err
}

// digest returns a source expression for a Content-Security-Policy that allows an inline element with this text.
func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}
