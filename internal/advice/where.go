package advice

import (
	"regexp"
	"strings"
)

const andThen = " and then "

// remedy matches one command or two successive ones, of any program, and the remark of OnNodesComputer if they have it.
var remedy = regexp.MustCompile("`([^`\n]+)`(?:" + andThen + "`([^`\n]+)`)?" + `( \((?:both )?on the node's computer\))?`)

// OnNodesComputer quotes a command line, and says where to enter it.
func OnNodesComputer(line string) string { return "`" + line + "` (on the node's computer)" }

// SayWhere applies OnNodesComputer to each command in a message for which isThere returns true, unless the message says
// so already. Two successive commands share one remark.
func SayWhere(message string, isThere func(line string) bool) string {
	return remedy.ReplaceAllStringFunc(message, func(text string) string {
		part := remedy.FindStringSubmatch(text)
		first, second, remark := part[1], part[2], part[3]
		isSecondThere := second != "" && isThere(second)
		switch {
		case remark != "":
			return text
		case isThere(first) && isSecondThere:
			return text + " (both on the node's computer)"
		case isThere(first):
			return strings.Replace(text, "`"+first+"`", OnNodesComputer(first), 1)
		case isSecondThere:
			return "`" + first + "`" + andThen + OnNodesComputer(second)
		}
		return text
	})
}
