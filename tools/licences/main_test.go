package main

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const root = "../.."

var (
	targetList = regexp.MustCompile(`(?m)^TARGETS *:= *(.*)$`)
	names      = regexp.MustCompile(`(?m)^== (.*)$`)
)

// The committed file names every linked module, npm package and piece of data, and nothing else. It has all texts of
// the modules and the data.
func TestLicenceFileListsEveryDependency(t *testing.T) {
	const advice = "run make licences"
	text := read(t, plain)
	targets := targetList.FindSubmatch(read(t, "Makefile"))
	if targets == nil {
		t.Fatal("the Makefile has no list of targets")
	}
	modules, err := goParts(root, strings.Fields(string(targets[1])))
	if err != nil {
		t.Fatal(err)
	}
	packages, err := pageParts(root)
	if err != nil || len(packages) == 0 {
		t.Fatalf("%d packages in the page, %v", len(packages), err)
	}
	expected := []string{cairn, standard}
	for _, p := range slices.Concat(dataParts, modules, packages) {
		expected = append(expected, p.name)
	}
	var found []string
	for _, match := range names.FindAllSubmatch(text, -1) {
		if name := string(match[1]); !slices.Contains(found, name) {
			found = append(found, name)
		}
	}
	slices.Sort(expected)
	slices.Sort(found)
	if !slices.Equal(found, expected) {
		t.Errorf("%s names\n%q, the program contains\n%q: %s", plain, found, expected, advice)
	}
	for _, p := range slices.Concat(dataParts, modules) {
		texts, err := p.texts()
		if err != nil {
			t.Error(err)
		}
		for _, licence := range texts {
			if !bytes.Contains(text, []byte(licence)) {
				t.Errorf("%s lacks a licence of %s: %s", plain, p.name, advice)
			}
		}
	}
	if unpacked, err := gzip.NewReader(bytes.NewReader(read(t, packed))); err != nil {
		t.Error(err)
	} else if embedded, err := io.ReadAll(unpacked); err != nil || !bytes.Equal(embedded, text) {
		t.Errorf("%s is not %s: %s (%v)", packed, plain, advice, err)
	}
}

func read(t *testing.T, name string) []byte {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, name))
	if err != nil {
		t.Fatal(err)
	}
	return text
}
