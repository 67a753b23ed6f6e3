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
	Join string // the inviter's code or address, as in --join

	// Sender is the inviter that has sent the network's rules to this user, or has since replaced that one. It is zero
	// if they have come in another way, as for the teacher.
	Sender Inviter
}

// Inviter is a node that has sent the rules of a named network.
type Inviter struct {
	Join   string `json:"join"` // the last --join at which it has answered
	PeerID string `json:"peer_id"`

	// FirstID is the id of the node that has sent the rules. If it is empty, that is PeerID.
	FirstID string `json:"first_id,omitempty"`
}

// ClassOf returns the class of a node that runs on a network in a role. A class's node is one that has --join, or any
// node on a named network whose rules an inviter has sent to this user. It decides which nodes pause their
// mining, and whose return is checked. HasClassChain decides which of the user's nodes connect automatically.
func ClassOf(p *chain.Params, role Role) Class {
	sender := notedInviter(p)
	return Class{Join: cmp.Or(role.Join, sender.Join), Sender: sender}
}

// Class returns the class of the node as it last started.
func (n Node) Class() Class { return ClassOf(n.Params, n.Last.Role) }

// Exists reports whether the node is a class's node.
func (c Class) Exists() bool { return c.Join != "" }

// IsReceived reports whether the network has come from an inviter, so that none of the user's nodes is the teacher's.
func (c Class) IsReceived() bool { return c.Sender != Inviter{} }

// IsByAddress reports whether Join is meant as HOST:PORT.
func (c Class) IsByAddress() bool { return Role{Join: c.Join}.JoinsByAddress() }

// MakesClass reports whether the node's role makes its chain that of a class. A node that invites from one of the usual
// folders shares the user's own chain.
func (n Node) MakesClass() bool {
	role := n.Last.Role
	return role.Join != "" || (role.Invites && n.Kind == Elsewhere)
}

// HasClassChain reports whether the node's chain, whose note is c, is that of a class. Unlike MakesClass, it outlasts
// the flags. --invite in a --data-dir counts only until the node has noted blocks; from then on, the note decides.
// Otherwise, the backup of an inviting home would look like a class, because it is in a --data-dir too.
func (n Node) HasClassChain(c Chain) bool {
	return c.Class || n.Last.Role.Join != "" || (c.Height == 0 && n.MakesClass())
}

// inviterNote is the file NAME.inviter, which is beside the file of a network that an inviter has sent.
type inviterNote struct {
	Genesis chain.Hash `json:"genesis"` // a note that outlives its network must not apply to a new one with that name
	Inviter
}

const inviterSuffix = ".inviter"

func inviterPath(network string) (string, error) {
	path, err := NetworkPath(network)
	return strings.TrimSuffix(path, networkSuffix) + inviterSuffix, err
}

// notedInviter returns the inviter in a network's note, or the zero value if there is none. p may be nil.
func notedInviter(p *chain.Params) Inviter {
	if p == nil {
		return Inviter{}
	}
	path, err := inviterPath(p.Name)
	if err != nil {
		return Inviter{}
	}
	var note inviterNote
	text, err := readText(path)
	if err != nil || json.Unmarshal([]byte(text), &note) != nil || note.Genesis != p.GenesisID() {
		return Inviter{}
	}
	return note.Inviter
}

// NoteInviter records that the rules of a named network are from an inviter, and where that one is now.
func NoteInviter(p *chain.Params, sender Inviter) error {
	path, err := inviterPath(p.Name)
	if err != nil {
		return err
	}
	text, err := json.Marshal(inviterNote{Genesis: p.GenesisID(), Inviter: sender})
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
