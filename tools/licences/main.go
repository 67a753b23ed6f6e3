// Licences writes THIRD-PARTY.txt: the licences of Cairn and of all third-party code and data in its program and web
// page.
package main

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Both files contain the same text. The first is for readers, and the second is embedded in the program.
const (
	plain  = "THIRD-PARTY.txt"
	packed = "cmd/cairn/third-party.txt.gz"
)

func main() {
	if len(os.Args) < 3 {
		fmt.Fprintln(os.Stderr, "usage: licences FOLDER OS/ARCH...")
		os.Exit(2)
	}
	if err := write(os.Args[1], os.Args[2:]); err != nil {
		fmt.Fprintln(os.Stderr, "licences:", err)
		os.Exit(1)
	}
}

func write(root string, targets []string) error {
	goroot, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		return fmt.Errorf("go env: %w", err)
	}
	parts := []part{{name: cairn, dirs: []string{root}}, {name: standard, dirs: []string{strings.TrimSpace(string(goroot))}}}
	goParts, err := goParts(root, targets)
	if err != nil {
		return err
	}
	pageParts, err := pageParts(root)
	if err != nil {
		return err
	}
	text, err := document(slices.Concat(parts, dataParts, goParts, pageParts))
	if err != nil {
		return err
	}
	var small bytes.Buffer
	w, err := gzip.NewWriterLevel(&small, gzip.BestCompression)
	if err != nil {
		return err
	}
	_, err = w.Write(text)
	return errors.Join(err, w.Close(),
		os.WriteFile(filepath.Join(root, plain), text, 0o644),
		os.WriteFile(filepath.Join(root, packed), small.Bytes(), 0o644))
}

// part is a module, an npm package, the Go standard library, Cairn, or data from another project.
type part struct {
	name   string
	dirs   []string // folders that contain its licences
	credit string   // origin and licence of data, which has no such folder
}

const cairn, standard = "Cairn", "Go standard library"

// dataParts lists the data from other projects in Cairn's own packages.
var dataParts = []part{
	{name: "BIP39's English word list", credit: `wallet/english.txt is the unchanged file bip-0039/english.txt of
https://github.com/bitcoin/bips. BIP39 is by Marek Palatinus, Pavol Rusnak,
Aaron Voisine and Sean Bowe, and under the MIT License, whose terms are above.`},
	{name: "SimBlock's regions", credit: `lab/sim/regions.go contains the latencies between six regions, and their shares
of Bitcoin's nodes in 2019, from NetworkConfiguration.java of
https://github.com/dsg-titech/simblock. The shares are converted to integers.

Copyright 2019 Distributed Systems Group

SimBlock is under the Apache License, Version 2.0, whose terms are below.`},
}

// goParts lists the Go modules that the program contains on any of the given systems. A package may have a licence of
// its own, in addition to that of its module.
func goParts(root string, targets []string) ([]part, error) {
	dirs := map[string][]string{}
	for _, target := range targets {
		system, processor, _ := strings.Cut(target, "/")
		list := exec.Command("go", "list", "-deps", "-f", "{{with .Module}}{{if not .Main}}{{.Path}}\t{{.Dir}}\t{{$.Dir}}{{end}}{{end}}",
			"./cmd/cairn")
		list.Dir, list.Env = root, append(os.Environ(), "CGO_ENABLED=0", "GOOS="+system, "GOARCH="+processor)
		out, err := list.Output()
		if err != nil {
			return nil, fmt.Errorf("go list for %s: %w", target, err)
		}
		for line := range strings.Lines(string(out)) {
			fields := strings.Split(strings.TrimSpace(line), "\t")
			if len(fields) != 3 {
				continue
			}
			name, module, dir := fields[0], fields[1], fields[2]
			for ; len(dir) > len(module); dir = filepath.Dir(dir) {
				dirs[name] = append(dirs[name], dir)
			}
			dirs[name] = append(dirs[name], module)
		}
	}
	var parts []part
	for _, name := range slices.Sorted(maps.Keys(dirs)) {
		slices.Sort(dirs[name])
		parts = append(parts, part{name: name, dirs: slices.Compact(dirs[name])})
	}
	return parts, nil
}

// pageParts lists the npm packages that the web page contains.
func pageParts(root string) (parts []part, err error) {
	page := filepath.Join(root, "web")
	text, err := os.ReadFile(filepath.Join(page, "package-lock.json"))
	if err != nil {
		return nil, err
	}
	var lock struct {
		Packages map[string]struct{ Dev, DevOptional bool }
	}
	if err := json.Unmarshal(text, &lock); err != nil {
		return nil, err
	}
	for _, path := range slices.Sorted(maps.Keys(lock.Packages)) {
		if of := lock.Packages[path]; path != "" && !of.Dev && !of.DevOptional {
			parts = append(parts, part{name: "npm: " + strings.TrimPrefix(path, "node_modules/"), dirs: []string{filepath.Join(page, path)}})
		}
	}
	return parts, nil
}

var legal = regexp.MustCompile(`(?i)^(un)?(licen[cs]e|copying|copyright|notice|patents)([-._].*)?$`)

// texts returns the licences and notices of a part.
func (p part) texts() (texts []string, err error) {
	if p.credit != "" {
		return []string{p.credit}, nil
	}
	for _, dir := range p.dirs {
		files, err := os.ReadDir(dir)
		if err != nil {
			return nil, err
		}
		for _, f := range files {
			if f.IsDir() || !legal.MatchString(f.Name()) || filepath.Ext(f.Name()) == ".go" {
				continue
			}
			text, err := os.ReadFile(filepath.Join(dir, f.Name()))
			if err != nil {
				return nil, err
			}
			texts = append(texts, strings.TrimSpace(strings.ReplaceAll(string(text), "\r\n", "\n")))
		}
	}
	if texts == nil {
		return nil, fmt.Errorf("%s has no licence in %s", p.name, p.dirs[0])
	}
	return texts, nil
}

const (
	head    = "Licences of Cairn and of everything that its program and page contain. A text applies to all parts named above it.\n"
	heading = "\n== "
)

// document returns the text of THIRD-PARTY.txt. If several parts have the same licence text, the document contains it
// only once, below the names of all these parts.
func document(parts []part) ([]byte, error) {
	names, order := map[string][]string{}, []string{}
	for _, p := range parts {
		texts, err := p.texts()
		if err != nil {
			return nil, err
		}
		for _, text := range texts {
			if names[text] == nil {
				order = append(order, text)
			}
			names[text] = append(names[text], p.name)
		}
	}
	var b bytes.Buffer
	b.WriteString(head)
	for _, text := range order {
		for _, name := range slices.Compact(names[text]) {
			b.WriteString(heading + name)
		}
		b.WriteString("\n\n" + text + "\n")
	}
	return b.Bytes(), nil
}
