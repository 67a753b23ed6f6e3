// Program simulate runs the simulator with whatever bugs it was built with.
//
//	simulate check FIRST LAST      the first random network with a violation
//	simulate play FILE SEED DIR    plays a scenario, and writes its histories as real nodes do
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"

	"cairn/daemon/history"
	"cairn/lab/scenario"
	"cairn/lab/sim"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "simulate:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	switch {
	case len(args) == 3 && args[0] == "check":
		return check(args[1], args[2])
	case len(args) == 4 && args[0] == "play":
		return play(args[1], args[2], args[3])
	}
	return errors.New("check FIRST LAST, or play FILE SEED DIR")
}

func check(first, last string) error {
	from, err := strconv.ParseUint(first, 10, 64)
	if err != nil {
		return err
	}
	to, err := strconv.ParseUint(last, 10, 64)
	if err != nil {
		return err
	}
	found := &sim.Checked{Seed: to}
	for seed := from; seed <= to && len(found.Violations) == 0; seed++ {
		if found, err = sim.Check(context.Background().Err, sim.CheckConfig{}, seed); err != nil {
			return err
		}
	}
	return json.NewEncoder(os.Stdout).Encode(found)
}

func play(file, number, dir string) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	s, err := scenario.Parse(string(text))
	if err != nil {
		return err
	}
	seed, err := strconv.ParseUint(number, 10, 64)
	if err != nil {
		return err
	}
	r, err := sim.Play(context.Background().Err, s, sim.Run{Seed: seed})
	if err != nil {
		return err
	}
	if err := write(filepath.Join(dir, "lab.jsonl"), r.Lab); err != nil {
		return err
	}
	for i, lines := range r.Record {
		if err := write(filepath.Join(dir, s.Nodes[i].Name, "history.jsonl"), lines); err != nil {
			return err
		}
	}
	return json.NewEncoder(os.Stdout).Encode(r.Report)
}

func write(path string, lines []history.Entry) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	for _, line := range lines {
		record := *line.Record // other lines may share it
		record.Time = line.Time
		if err := history.Write(f, &record); err != nil {
			return errors.Join(err, f.Close())
		}
	}
	return f.Close()
}
