package lab

import (
	"context"
	"errors"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"cairn/daemon/history"
	"cairn/lab/summary"
)

// liveSummary follows the nodes' histories while the lab is running, and describes in sentences what the Byzantine
// nodes do.
type liveSummary struct {
	nodes   []Node
	mu      sync.Mutex
	summary *summary.Summary
	read    []int64 // number of bytes that were already read from each node's history
}

// maxRead is the maximum number of bytes that one call of updateSentences reads from each history. Later calls read the
// rest.
const maxRead = 32 << 20

func newLiveSummary(nodes []Node) *liveSummary {
	return &liveSummary{nodes: slices.Clone(nodes), summary: summary.New(participants(nodes)), read: make([]int64, len(nodes))}
}

// updateSentences reads the records that the nodes have added to their histories since the last call. It returns all
// sentences so far, and separately the latest sentence about each node that is currently Byzantine or banned, and not
// named in down.
func (s *liveSummary) updateSentences(down []string) (all []summary.Sentence, current []string, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	type line struct {
		node int
		*history.Record
	}
	var news []line
	for i := range s.nodes {
		err = errors.Join(err, s.eachNewRecord(i, func(r *history.Record) error {
			news = append(news, line{i, r})
			return nil
		}))
	}
	slices.SortStableFunc(news, func(a, b line) int { return int(a.Time - b.Time) })
	for _, l := range news {
		s.summary.Add(l.node, l.Record)
	}
	now := time.Now().UnixMilli()
	return s.summary.Sentences(now), s.summary.Current(now, down), err
}

// eachNewRecord calls the function take for each record that node i has added to its history since the last call.
func (s *liveSummary) eachNewRecord(i int, take func(*history.Record) error) error {
	f, err := os.Open(filepath.Join(s.nodes[i].Dir, NodeHistory))
	if errors.Is(err, fs.ErrNotExist) {
		return nil // the node has not started yet
	}
	if err != nil {
		return err
	}
	defer f.Close()
	n, err := history.Follow(f, s.read[i], maxRead, take)
	s.read[i] += n
	return err
}

func (r *Running) serveByzantineSummary(w http.ResponseWriter, _ *http.Request) {
	_, current, err := r.summary.updateSentences(r.State().Down)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	answer(w, append([]string{}, current...))
}

// Told returns one sentence about each running node that is currently Byzantine or banned.
func (l *Lab) Told(ctx context.Context) (list []string, err error) {
	return query[[]string](ctx, l, "/told")
}
