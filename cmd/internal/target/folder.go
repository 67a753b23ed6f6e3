package target

import (
	"cmp"
	"regexp"
)

// Some suggested commands use the files of a node, so no RPC address can lead them to it.

var (
	folderLine = regexp.MustCompile(`^cairn (node (start|stop|restart|reset|rm|logs)|db|finality verify)\b`)
	// computerLine matches the other commands that a node means for its own computer: those that create the wallet for its
	// rewards, call its supervisor, or name a neighbour or a file.
	computerLine = regexp.MustCompile(`^(cairn wallet create|sudo|systemctl|docker)\b| --(node|data-dir|wallet) `)
)

// An Author is the origin of a message, which decides whose nodes and files its commands name. The zero value is this
// program, which names the user's.
type Author struct {
	IsNode    bool
	NodeFlags string // select the node on its own computer; "" if they are unknown
}

// needsFolder reports whether a command line works only beside the folder of the target's node.
func (a Author) needsFolder(line string) bool {
	if a.IsNode {
		return folderLine.MatchString(line) || computerLine.MatchString(line)
	}
	return folderLine.MatchString(line) && !completeLine.MatchString(line)
}

// IsForOtherComputer reports whether the user must enter a suggested command on the computer of the target's node,
// instead of this one. The line must not end with the author's NodeFlags.
func (t Target) IsForOtherComputer(line string, by Author) bool {
	if !by.needsFolder(line) {
		return false
	}
	_, isOwn := t.AnsweringNode()
	return !isOwn
}

// completeForFolder completes a command that needs the folder of the node at the user's address. It returns "" if the
// data directory is that folder, or the command needs none.
func (t Target) completeForFolder(s Suggestion) string {
	if !s.Author.needsFolder(s.Line) {
		return ""
	}
	selected, _ := t.Node() // Dial reports the error
	switch n, isOwn := t.AnsweringNode(); {
	case !isOwn: // without flags, the command would select home there
		return s.Line + cmp.Or(s.Author.NodeFlags, " --node NAME")
	case n.Dir != selected.Dir:
		return CompleteFor(n, NodeFlags(n), s.Line)
	}
	return ""
}
