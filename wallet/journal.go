package wallet

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc64"
	"io"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"cairn/chain"
	"cairn/internal/atomicfile"
	"cairn/internal/owner"
)

const journalTail = ".journal"

// Record is a payment that the wallet made or received. The wallet records payments because nodes forget transactions
// that were permanently undone, and users want to know what happened to them.
type Record struct {
	Tx       *chain.Tx
	Time     int64       // when the payment was recorded, in Unix seconds
	Made     bool        // whether this wallet made the payment
	Replaces *chain.Hash // earlier payment by this wallet that this one was meant to replace; may be nil
	Refused  bool        // whether the node rejected the payment; if so, Records omits it

	// Reward is set instead of Tx if the record is about a block reward that a reorg undid. Records omits it.
	Reward *chain.Coinbase
}

// ID returns the id of the payment or reward.
func (r *Record) ID() chain.Hash {
	if r.Reward != nil {
		return r.Reward.ID()
	}
	return r.Tx.ID()
}

// journalEntry is the JSON encoding of a Record in the journal.
type journalEntry struct {
	Time     int64       `json:"time"`
	Made     bool        `json:"made,omitempty"`
	Replaces *chain.Hash `json:"replaces,omitempty"`
	Refused  bool        `json:"refused,omitempty"`
	Tx       string      `json:"tx,omitempty"`
	Reward   string      `json:"reward,omitempty"`
}

// Record appends payments to the journal. The journal is a file next to the wallet file, with one line of JSON for
// each payment. It contains no keys, and only data that is public on the chain. When Record returns, the payments are
// on disk. If the program crashes before that, some of them may be missing, and the last line may be incomplete;
// Records skips such a line.
func (w *Wallet) Record(list ...Record) (err error) {
	if len(list) == 0 {
		return nil
	}
	var text []byte
	for _, r := range list {
		e := journalEntry{Time: r.Time, Made: r.Made, Replaces: r.Replaces, Refused: r.Refused}
		if r.Reward != nil {
			e.Reward = hex.EncodeToString(r.Reward.Bytes())
		} else {
			e.Tx = hex.EncodeToString(r.Tx.Bytes())
		}
		line, err := json.Marshal(e)
		if err != nil {
			return fmt.Errorf("record a payment: %w", err)
		}
		text = append(append(text, line...), '\n')
	}
	if err := w.withLock(func() error { return appendTo(w.JournalPath(), text) }); err != nil {
		return fmt.Errorf("record a payment: %w", err)
	}
	return nil
}

// appendTo appends lines to a file. If the last line in the file is incomplete, appendTo first adds a line break.
func appendTo(path string, text []byte) error {
	f, err := owner.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	size, err := f.Seek(0, io.SeekEnd)
	last := []byte{'\n'}
	if err == nil && size > 0 {
		_, err = f.ReadAt(last, size-1)
	}
	if last[0] != '\n' {
		text = append([]byte{'\n'}, text...)
	}
	if err == nil {
		_, err = f.Write(text)
	}
	err = errors.Join(err, f.Sync(), f.Close())
	if err == nil && size == 0 {
		atomicfile.SyncDir(filepath.Dir(path))
	}
	return err
}

// Records returns the payments in the journal, oldest first. If a payment was recorded several times, it is returned
// once, with the time of its first record. Made is then set if it is set in any of the records.
func (w *Wallet) Records() (list []Record, err error) {
	text, err := w.readJournal()
	if err != nil {
		return nil, err
	}
	at := map[chain.Hash]int{}
	for line := range bytes.Lines(text) {
		r, ok := readRecord(line)
		if !ok || r.Reward != nil {
			continue
		}
		if i, twice := at[r.Tx.ID()]; twice {
			list[i].merge(r)
			continue
		}
		at[r.Tx.ID()] = len(list)
		list = append(list, r)
	}
	return slices.DeleteFunc(list, func(r Record) bool { return r.Refused }), nil
}

func (w *Wallet) readJournal() ([]byte, error) {
	text, err := os.ReadFile(w.JournalPath())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read the journal of payments: %w", err)
	}
	return text, nil
}

// Journal gives access to the newest records of a journal. It decodes only as many records as its callers need.
type Journal struct {
	all     []journalLine // oldest first
	lines   []journalLine // lines that have not been decoded, oldest first
	records []Record      // decoded records, newest first
	byID    map[chain.Hash]Record
}

type journalLine struct {
	time int64
	text []byte
}

// Journal reads the wallet's journal.
func (w *Wallet) Journal() (*Journal, error) {
	text, err := w.readJournal()
	j := &Journal{byID: map[chain.Hash]Record{}}
	for line := range bytes.Lines(text) {
		digits, _, _ := bytes.Cut(bytes.TrimPrefix(line, []byte(`{"time":`)), []byte(","))
		time, _ := strconv.ParseInt(string(digits), 10, 64) // a line that starts differently counts as the oldest
		j.lines = append(j.lines, journalLine{time, line})
	}
	slices.SortStableFunc(j.lines, func(a, b journalLine) int { return cmp.Compare(a.time, b.time) })
	j.all = j.lines
	return j, err
}

// Newest returns the n newest payments and rewards, newest first; all of them if n is 0. For a payment with several
// records, it returns the newest. It omits payments that the node rejected.
func (j *Journal) Newest(n int) []Record {
	for (n == 0 || len(j.records) < n) && len(j.lines) > 0 {
		j.decodeNextOlderRecord()
	}
	return j.records[:min(len(j.records), cmp.Or(n, len(j.records)))]
}

// Payments yields the newest record of each payment that the node did not reject, newest first, with a checksum that
// identifies the payment. It decodes and yields only the records for whose checksum want returns true.
func (j *Journal) Payments(want func(sum uint64) bool) iter.Seq2[uint64, Record] {
	return j.withField([]byte(`"tx":`), want)
}

// Rewards is like Payments, for undone rewards.
func (j *Journal) Rewards(want func(sum uint64) bool) iter.Seq2[uint64, Record] {
	return j.withField([]byte(`"reward":`), want)
}

func (j *Journal) withField(last []byte, want func(sum uint64) bool) iter.Seq2[uint64, Record] {
	return func(yield func(uint64, Record) bool) {
		seen, table := map[uint64]bool{}, crc64.MakeTable(crc64.ECMA)
		for _, line := range slices.Backward(j.all) {
			_, tx, _ := bytes.Cut(line.text, last)
			tx, _, complete := bytes.Cut(tx, []byte("}"))
			sum := crc64.Checksum(tx, table)
			if !complete || seen[sum] {
				continue
			}
			seen[sum] = true
			if !want(sum) {
				continue
			}
			if r, ok := readRecord(line.text); ok && !r.Refused && !yield(sum, r) {
				return
			}
		}
	}
}

// Find returns the newest record of a payment or reward, unless the node rejected the payment.
func (j *Journal) Find(id chain.Hash) (Record, bool) {
	for {
		if r, ok := j.byID[id]; ok || len(j.lines) == 0 {
			return r, ok && !r.Refused
		}
		j.decodeNextOlderRecord()
	}
}

func (j *Journal) decodeNextOlderRecord() {
	r, ok := readRecord(j.lines[len(j.lines)-1].text)
	j.lines = j.lines[:len(j.lines)-1]
	if !ok {
		return
	}
	id := r.ID()
	if _, newer := j.byID[id]; newer {
		return
	}
	j.byID[id] = r
	if !r.Refused {
		j.records = append(j.records, r)
	}
}

func (r *Record) merge(later Record) {
	r.Refused = later.Refused
	r.Made = r.Made || later.Made
	if r.Replaces == nil {
		r.Replaces = later.Replaces
	}
}

func readRecord(line []byte) (Record, bool) {
	var e journalEntry
	if json.Unmarshal(line, &e) != nil {
		return Record{}, false
	}
	r := Record{Time: e.Time, Made: e.Made, Replaces: e.Replaces, Refused: e.Refused}
	raw, err := hex.DecodeString(cmp.Or(e.Tx, e.Reward))
	switch {
	case err != nil:
	case e.Tx != "":
		r.Tx, err = chain.DecodeTx(raw)
	default:
		r.Reward, err = chain.DecodeCoinbase(raw)
	}
	return r, err == nil
}
