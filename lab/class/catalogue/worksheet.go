package catalogue

import (
	"html"
	"regexp"
	"strings"

	"cairn/lab/class/exercise"
	"cairn/rpc/web"
)

// textPattern matches a text of the worksheet between its two tags. Each is an entry of the catalogue.
var textPattern = regexp.MustCompile(`>\pL[^<>\n]*<`)

func textIn(match string) string { return html.UnescapeString(match[1 : len(match)-1]) }

// Worksheet returns the printable page with questions about the lesson. If t is nil, it is in English.
func Worksheet(t *web.Translation) []byte {
	page := textPattern.ReplaceAllStringFunc(string(exercise.Worksheet), func(match string) string {
		return ">" + html.EscapeString(t.Text(textIn(match))) + "<"
	})
	if t != nil && t.Credit != "" {
		page = strings.Replace(page, "</html>", "<p><small>"+html.EscapeString(t.Credit)+"</small></p>\n</html>", 1)
	}
	return []byte(t.SetLanguage(page))
}
