package submission

import (
	"cmp"
	"regexp"
	"strings"
	"sync"
)

// platformPrefix matches the beginning that a learning platform gives to the name of each of a student's files or
// folders. The group that matches identifies the student or team.
var platformPrefix = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^(?:` + strings.Join([]string{
		// Moodle (mod/assign/classes/downloader.php): NAME_ID_assignsubmission_PLUGIN_. The default team has no id.
		`(.+?)_assignsubmission_[a-z\d]*_?`,
		// Blackboard: TASK_USER_attempt_TIME_.
		`(.+_attempt_\d{4}(?:-\d\d){5})_?`,
		// Canvas (lib/content_zipper.rb): name_[LATE_]ID_ or [LATE_]anon_ID_, and then the file's id, unless it is a text or
		// a link. The name has no capitals. So that no date matches, the file's id has three digits or more, and is not
		// 20xx.
		`((?:LATE_)?anon_[[:alnum:]]+|[\p{Ll}\p{Lm}\p{Lo}\pM\pN_]*?(?:_LATE)?_\d+)_` +
			`(?:(?:[1-9]\d\d|[13-9]\d{3}|2[1-9]\d\d|[1-9]\d{4,})_|(?:text|link)\.html$)`,
	}, "|") + `)`)
})

// cutPlatformPrefix splits a file's name into the student that a learning platform has named, if any, and the rest.
func cutPlatformPrefix(name string) (student, rest string) {
	m := platformPrefix().FindStringSubmatch(name)
	if m == nil {
		return "", name
	}
	return cmp.Or(m[1:]...), name[len(m[0]):]
}

// renamedByCanvas matches a name that Canvas has made unique, because the student has uploaded it before
// (make_unique_filename in app/models/attachment.rb). A number precedes the extensions, as in node-1.py. After
// seven numbers, it uses a UUID.
var renamedByCanvas = regexp.MustCompile(`^(.+)-(?:[1-9]\d?|[\da-f]{8}-[\da-f-]{27})((?:\.[A-Za-z][[:alnum:]]*)*)$`)

// uploadedName returns a file's name as it was before Canvas made it unique.
func uploadedName(name string) string { return renamedByCanvas.ReplaceAllString(name, "$1$2") }

// attemptParts matches the parts of a student's prefix that differ between hand-ins. Blackboard's TASK ends at the
// first underscore: a later one may be part of USER, and cutting there would merge students.
var attemptParts = regexp.MustCompile(`^LATE_|_LATE|^(?:[^_]*_)?(.+)_attempt_[\d-]+$`)

// Account returns the account from which a file was handed in to a learning platform, or "" if its path does not say.
// The outermost name counts, because the student chooses the inner ones.
func Account(path string) string {
	for name := range strings.SplitSeq(path, "/") {
		if student, _ := cutPlatformPrefix(name); student != "" {
			return attemptParts.ReplaceAllString(student, "$1")
		}
	}
	return ""
}
