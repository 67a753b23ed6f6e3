package web

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"

	"cairn/internal/phrase"
)

// Simulation describes a simulated network that the page runs and shows. web/src/sim/start.ts reads it as JSON.
type Simulation struct {
	Title    string `json:"-"`
	Version  string `json:"version"` // version of the program that created the page
	Program  []byte `json:"-"`       // the program cmd/cairnwasm, compiled to WebAssembly and compressed with gzip
	Scenario string `json:"scenario"`
	Seed     uint64 `json:"seed"`
	Until    int64  `json:"until"` // simulated time from which the page shows the network, in milliseconds
	Address  string `json:"program,omitempty"`

	// Lesson makes the page open with the lesson instead of Scenario, unless it is nil.
	Lesson *Outline `json:"lesson,omitempty"`

	Translation *Translation `json:"-"` // nil for English
}

// Outline is a network that the page draws while Simulation.Program is loading.
type Outline struct {
	Names []string `json:"names"`
	Links [][2]int `json:"links"` // pairs of connected nodes, as indexes in Names
}

// loadingHTML returns the HTML that browsers show until the page's script has started.
func (s Simulation) loadingHTML() string {
	if s.Lesson != nil {
		return status(s.Translation, phrase.Mark("Loading the lesson …"))
	}
	return status(s.Translation, phrase.Mark("Loading the simulator …"))
}

// File returns the page as a single HTML file that includes the simulator and needs no server.
func (s Simulation) File() ([]byte, error) {
	worker, err := script("worker-")
	if err != nil {
		return nil, err
	}
	s.Address = ""
	start, err := s.embeddedDataHTML()
	if err != nil {
		return nil, err
	}
	text := func(id, text string) string {
		return `<script type="text/plain" id="` + id + `">` + text + "</script>\n"
	}
	page, err := single(s.Title, " 'wasm-unsafe-eval' blob:; worker-src blob:", s.loadingHTML(), start+text("worker", inside.Replace(worker)),
		text("program", base64.StdEncoding.EncodeToString(s.Program)))
	if err != nil {
		return nil, err
	}
	return s.Translation.embedIn(page)
}

// Site returns the files of the page, by name. Any web server can serve them.
func (s Simulation) Site() (map[string][]byte, error) {
	files, err := read()
	if err != nil {
		return nil, err
	}
	sum := sha256.Sum256(s.Program)
	program := "assets/simulator-" + hex.EncodeToString(sum[:8]) + ".bin"
	files[program] = s.Program
	s.Address = program
	start, err := s.embeddedDataHTML()
	if err != nil {
		return nil, err
	}
	policy := "default-src 'self'; script-src 'self' 'wasm-unsafe-eval' " + digest(startupScript) +
		"; object-src 'none'; base-uri 'none'; form-action 'none'"
	page := titlePart.ReplaceAllLiteral(files["index.html"], []byte(meta(policy, s.Title)))
	files["index.html"], err = s.Translation.embedIn(bodyPart.ReplaceAllLiteral(page, []byte(body(s.loadingHTML())+start)))
	return files, err
}

func (s Simulation) embeddedDataHTML() (string, error) {
	raw, err := json.Marshal(s)
	if err != nil {
		return "", err
	}
	return data("simulation", raw)
}

// script returns the built script whose file name starts with prefix.
func script(prefix string) (string, error) {
	names, err := fs.Glob(dist, "dist/assets/"+prefix+"*.js")
	if err != nil || len(names) != 1 {
		return "", errors.Join(err, fmt.Errorf("the page has %d scripts %s", len(names), path.Join("assets", prefix)))
	}
	raw, err := dist.ReadFile(names[0])
	return string(bytes.TrimSpace(raw)), err
}
