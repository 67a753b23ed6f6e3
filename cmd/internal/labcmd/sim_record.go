package labcmd

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/terminal"
	"cairn/daemon/history"
	"cairn/lab"
	"cairn/lab/scenario"
	"cairn/lab/sim"
)

// checkRecordFolder returns an error unless the folder that --record sets is empty or missing. It accepts "".
func checkRecordFolder(dir string) error {
	entries, err := os.ReadDir(dir)
	switch {
	case dir == "" || errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return cmdutil.BadInput(fmt.Errorf("--record needs an empty or new folder: %w", err))
	case len(entries) > 0:
		return cmdutil.BadInput(fmt.Errorf("--record: %s is not empty: choose an empty or new folder", dir))
	}
	return nil
}

// saveHistories writes the histories of a simulated run to a folder, as a lab would, and prints their size. If dir is
// "", it does nothing.
func saveHistories(env *cmdutil.Env, s *scenario.Scenario, r *sim.Result, dir string) error {
	if dir == "" {
		return nil
	}
	network, err := json.Marshal(r.Params)
	if err != nil {
		return err
	}
	total := int64(0)
	save := func(path string, entries []history.Entry) error {
		if err := env.Context().Err(); err != nil || len(entries) == 0 {
			return err
		}
		size, err := writeHistory(filepath.Join(dir, path), entries, network)
		total += size
		return err
	}
	for i := 0; i < len(r.Record) && err == nil; i++ {
		err = save(filepath.Join(s.Nodes[i].Name, lab.NodeHistory), r.Record[i])
	}
	if err == nil { // written last, so that an incomplete folder is never judged as the scenario's run
		err = save(lab.HistoryFile, r.Lab)
	}
	if err != nil {
		return fmt.Errorf("the histories in %s are incomplete: %w", dir, err)
	}
	terminal.Wrap(env.Err, "histories: ", fmt.Sprintf("%s (%.1f MB)", tilde(dir), max(0.1, float64(total)/1e6)))
	return nil
}

// writeHistory writes a new file with one simulated history, and returns its size. It adds the network to the records
// in which real nodes and labs have it.
func writeHistory(path string, entries []history.Entry, network json.RawMessage) (size int64, err error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return 0, err
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	w := bufio.NewWriter(f)
	for _, e := range entries {
		line := *e.Record // a copy, because several entries can share a record
		line.Time = e.Time
		if line.Kind == history.Lab || line.Kind == history.Start {
			line.Network, line.Simulated = network, true
		}
		if err := history.Write(w, &line); err != nil {
			return 0, err
		}
	}
	if err := w.Flush(); err != nil {
		return 0, err
	}
	return f.Seek(0, io.SeekCurrent)
}
