package rpc

import (
	"encoding/hex"
	"encoding/json"
	"slices"
	"strings"

	"cairn/chain"
)

func idMethods() []method {
	return []method{
		define("findids", "Returns up to 100 ids of transactions and blocks that match an abbreviated id. "+
			"It finds every known id by its last four or more digits, on any branch and at any depth. "+
			"By its first digits, it finds only a recent or unconfirmed one.", findIDs,
			param{name: "id", kind: shortID, doc: "at least 4 hex digits: ...12ab is the end of an id, 12ab... its beginning, and 12ab either"}),
	}
}

var shortID = kind{"abbreviated id", "string", true, "...12ab34cd", reader(readShortID)}

const (
	idDigits     = 2 * len(chain.Hash{})
	fewestDigits = 4 // of a ShortID, and of an end that the index is searched for
	maxFoundIDs  = 100
	hexDigits    = "0123456789abcdef"
)

// ShortID is an abbreviated id. "…12ab" matches ids that end with 12ab, and "12ab…" those that begin with it. "12ab"
// matches both.
type ShortID struct {
	first, last string
	either      bool // whether first may also be the end of the id, because the text has no "…"
}

// ParseShortID parses an abbreviated id. If s has another form, ok is false.
func ParseShortID(s string) (id ShortID, ok bool) {
	s = strings.ReplaceAll(strings.TrimPrefix(strings.ToLower(s), "0x"), "...", "…")
	first, last, isMarked := strings.Cut(s, "…")
	id = ShortID{first, last, !isMarked}
	return id, id.Digits() >= fewestDigits && id.Digits() < idDigits && strings.Trim(first+last, hexDigits) == ""
}

// String returns a text that ParseShortID accepts.
func (s ShortID) String() string {
	if s.either {
		return s.first
	}
	return s.first + "…" + s.last
}

// Digits returns the number of digits that are given.
func (s ShortID) Digits() int { return len(s.first) + len(s.last) }

// Matches reports whether s abbreviates an id.
func (s ShortID) Matches(id chain.Hash) bool {
	endsWith := func(digits string) bool { return hasDigitsAt(id, idDigits-len(digits), digits) }
	return (hasDigitsAt(id, 0, s.first) && endsWith(s.last)) || (s.either && endsWith(s.first))
}

// hasDigitsAt compares digits with id.String() from a position on. It formats nothing, because the node's event loop
// waits while a whole mempool is searched.
func hasDigitsAt(id chain.Hash, at int, digits string) bool {
	for i := range len(digits) {
		fromEnd := idDigits - 1 - (at + i)
		if digits[i] != hexDigits[id[fromEnd/2]>>(4*(fromEnd%2))&0xf] {
			return false
		}
	}
	return true
}

// IsEnd reports whether s can only be an end that is long enough for the index, so that findids misses no match.
func (s ShortID) IsEnd() bool { return len(s.last) >= fewestDigits }

// IsBare reports whether s has no "…", and so matches both the beginning and the end of an id.
func (s ShortID) IsBare() bool { return s.either }

// indexPrefix returns the first bytes of the ids that end like s, or nil if s has too few digits of an end. An id is
// printed with its bytes reversed.
func (s ShortID) indexPrefix() []byte {
	end := s.last
	if s.either {
		end = s.first
	}
	if len(end) < fewestDigits {
		return nil
	}
	prefix, _ := hex.DecodeString(end[len(end)%2:]) // cannot fail, because ParseShortID has checked the digits
	slices.Reverse(prefix)
	return prefix
}

func readShortID(p *chain.Params, name string, raw json.RawMessage) (ShortID, error) {
	text, err := readText(p, name, raw)
	if err != nil {
		return ShortID{}, err
	}
	s, ok := ParseShortID(text)
	if !ok {
		return s, Errorf(InvalidParameter, "%s must be %d to %d hex digits of an id", name, fewestDigits, idDigits-1)
	}
	return s, nil
}

func findIDs(c *call) ([]chain.Hash, error) {
	s := arg[ShortID](c, 0)
	// read the memory before taking the snapshot: a transaction that is confirmed in between is then in the snapshot
	ids := c.Node.IDsInMemory(s.Matches)
	recent, err := c.Node.Timeline("", AllTxs)
	if err != nil {
		return nil, err
	}
	for _, tx := range recent.Txs {
		ids = append(ids, tx.ID)
	}
	for _, b := range recent.Blocks {
		ids = append(ids, b.ID)
	}
	stored, err := c.storedIDs(s.indexPrefix())
	ids = slices.DeleteFunc(append(ids, stored...), func(id chain.Hash) bool { return !s.Matches(id) })
	slices.SortFunc(ids, chain.Hash.Compare)
	ids = slices.Compact(ids)
	return list(ids[:min(len(ids), maxFoundIDs)]), err
}

// storedIDs returns none for a nil prefix, which would match the whole index.
func (c *call) storedIDs(prefix []byte) ([]chain.Hash, error) {
	if prefix == nil {
		return nil, nil
	}
	v, err := c.chainSnapshot()
	if err != nil {
		return nil, err
	}
	return v.IDsWithPrefix(prefix)
}
