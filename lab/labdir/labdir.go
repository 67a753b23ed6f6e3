// Package labdir finds a running lab by its folder, and sends requests to it. Commands that only select one of a lab's
// nodes use it instead of package lab, which links a whole node.
package labdir

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"cairn/internal/dirlock"
	"cairn/internal/smallfile"
)

// StateFile is the name of the file that describes a lab. It is deleted when the lab ends.
const StateFile = "lab.json"

// PlanFile is the name of a description that remains after the lab has ended, so that the lab can be continued.
const PlanFile = "plan.json"

// ErrNone is returned if no lab is running in a folder.
var ErrNone = errors.New("no lab is running")

// Default returns the default folder of a lab, ~/.cairn/lab.
func Default() (string, error) {
	home, err := os.UserHomeDir()
	if err != nil {
		return "", fmt.Errorf("no home directory: choose a folder with --dir: %w", err)
	}
	return filepath.Join(home, ".cairn", "lab"), nil
}

// ReadRunning decodes the description of the lab that is running in dir. If none is, the error wraps ErrNone.
func ReadRunning(dir string, description any) error {
	err := Read(filepath.Join(dir, StateFile), description)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%w in %s: start one with `cairn lab up`, or specify its folder with --dir", ErrNone, dir)
	}
	if err != nil {
		return err
	}
	if IsRunning(dir) {
		return nil
	}
	if computer := OtherComputer(dir); computer != "" {
		return fmt.Errorf("%w on this computer: %s", ErrNone, MayRunOn(dir, computer))
	}
	return fmt.Errorf("%w in %s: the previous one has ended", ErrNone, dir)
}

// LastPlace returns where the lab in dir has last started. It is empty if that is unknown.
func LastPlace(dir string) (place dirlock.Place) {
	_ = Read(filepath.Join(dir, PlanFile), &place) // most folders have had no lab, and a start reports a damaged file
	return place
}

// OtherComputer returns the name of another computer on which the lab in dir may be running, or "".
func OtherComputer(dir string) string { return LastPlace(dir).OtherComputer(dir) }

// MayRunOn states the doubt about a lab that has an OtherComputer, although no process holds its folder.
func MayRunOn(dir, computer string) string {
	return fmt.Sprintf("the lab in %s was not stopped on the computer %s, and may still run there", dir, computer)
}

// Read decodes a lab's description into each of the given values.
func Read(path string, values ...any) error {
	raw, err := smallfile.Read(path)
	if err != nil {
		return err
	}
	for _, v := range values {
		if err := json.Unmarshal(raw, v); err != nil {
			return fmt.Errorf("%s is damaged: %w", path, err)
		}
	}
	return nil
}

// IsRunning reports whether a process is running the lab in dir.
func IsRunning(dir string) bool {
	_, held := dirlock.Holder(dir)
	return held
}
