package localnode

import (
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"cairn/chain"
	"cairn/internal/atomicfile"
	"cairn/internal/owner"
)

// Class is the class, or the group of friends, to which a node belongs. The zero value means that it has none.
type Class struct {
	Join     string // the inviter's code or address, as in --join
	Received bool   // whether an inviter has sent the network's rules, so that none of the user's nodes is the teacher's
}

// ClassOf returns the class of a node that runs on a network in a role. A class's node is one that has --join, or any
// node on a named network whose rules an inviter has sent to this user. No other code decides this.
func ClassOf(p *chain.Params, role Role) Class {
	noted := notedInviter(p)
	return Class{Join: cmp.Or(role.Join, noted), Received: noted != ""}
}

// Class returns the class of the node as it last started.
func (n Node) Class() Class { return ClassOf(n.Params, n.Last.Role) }

// Exists reports whether the node is a class's node.
func (c Class) Exists() bool { return c.Join != "" }

// IsByAddress reports whether Join is meant as HOST:PORT.
func (c Class) IsByAddress() bool { return Role{Join: c.Join}.JoinsByAddress() }

// inviterNote is the file NAME.inviter, which is beside the file of a network that an inviter has sent.
type inviterNote struct {
	Genesis chain.Hash `json:"genesis"` // a note that outlives its network must not apply to a new one with that name
	Join    string     `json:"join"`    // the newest --join for this network
}

const inviterSuffix = ".inviter"

func inviterPath(network string) (string, error) {
	path, err := NetworkPath(network)
	return strings.TrimSuffix(path, networkSuffix) + inviterSuffix, err
}

// notedInviter returns the --join in a network's note, or "" if there is none. p may be nil.
func notedInviter(p *chain.Params) string {
	if p == nil {
		return ""
	}
	path, err := inviterPath(p.Name)
	if err != nil {
		return ""
	}
	var note inviterNote
	text, err := readText(path)
	if err != nil || json.Unmarshal([]byte(text), &note) != nil || note.Genesis != p.GenesisID() {
		return ""
	}
	return note.Join
}

// NoteInviter records that the rules of a named network are from an inviter, and where that one is now.
func NoteInviter(p *chain.Params, join string) error {
	path, err := inviterPath(p.Name)
	if err != nil {
		return err
	}
	text, err := json.Marshal(inviterNote{Genesis: p.GenesisID(), Join: join})
	if err != nil {
		return err
	}
	if err := owner.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	return atomicfile.Write(path, append(text, '\n'))
}

// ForgetInviter deletes the note of a named network, if it has one.
func ForgetInviter(network string) error {
	path, err := inviterPath(network)
	if err != nil {
		return err
	}
	if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
