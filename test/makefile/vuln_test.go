//go:build unix

package makefile_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

// Parts of govulncheck's output.
const (
	inModule  = "  Module: example.org/m\n    Fixed in: example.org/m@v1.2.3\n"
	inLibrary = "  Standard library\n    Fixed in: net/http@go1.26."
	accepted  = "Vulnerability #1: GO-2024-3218\n" + inModule
	another   = "Vulnerability #2: GO-2099-0001\n"
	twoOfGo   = another + inLibrary + "10\nVulnerability #3: GO-2099-0002\n" + inLibrary + "9\n"
)

func newVulnTree(t *testing.T) tree {
	w := newTree(t)
	w.provide("awk", "cut", "grep", "mktemp", "sort", "tail")
	return w
}

// installVulnTools writes scripts in place of go and govulncheck. Only `go version FILE` reports the version.
func (tr tree) installVulnTools(version, goCommand, scanner string) {
	const script = `#!/bin/sh
[ "$1 $#" != 'version 2' ] || { echo "$2: %s"; exit; }
%s`
	tr.write(filepath.Join(tr.path, "go"), fmt.Sprintf(script, version, goCommand))
	tr.write(filepath.Join(tr.dir, "check"), scanner)
}

const releaseTargets = "linux/amd64 windows/arm64"

// runVuln runs the check for a release or, without targets, for CI.
func (tr tree) runVuln(targets string) (output string, err error) {
	return tr.run("bash", "-c", "RELEASE='"+targets+"' bash tools/scripts/vuln.sh sh check")
}

// checkVuln runs the check with two scripts in place of go and govulncheck. It returns its output in CI, and whether it
// passes there and before a release.
func (tr tree) checkVuln(goCommand, scanner string) (output string, passes [2]bool) {
	tr.installVulnTools("go1.26.8", goCommand, scanner)
	output, inCI := tr.runVuln("")
	_, inRelease := tr.runVuln(releaseTargets)
	return output, [2]bool{inCI == nil, inRelease == nil}
}

func TestVulnFailsUnlessEachAdvisoryIsAccepted(t *testing.T) {
	w := newVulnTree(t)
	for _, c := range []struct {
		output string
		code   int
		passes [2]bool
		says   string
	}{
		{"No vulnerabilities found.", 0, [2]bool{true, true}, ""},
		{accepted, 3, [2]bool{true, true}, "is accepted"},
		{accepted + twoOfGo, 3, [2]bool{true, false}, ": 2; go1.26.10 mends"},
		{accepted + another + inModule, 3, [2]bool{}, "GO-2099-0001 reaches Cairn"},
		{another + inLibrary + "9\n" + inModule, 3, [2]bool{}, "GO-2099-0001 reaches Cairn"},
		{accepted + another, 3, [2]bool{}, "GO-2099-0001"},
		{accepted + "govulncheck: out of memory", 1, [2]bool{}, "out of memory"},
		{"findings in another format", 3, [2]bool{}, "another format"},
	} {
		out, passes := w.checkVuln("", fmt.Sprintf("echo '%s'; exit %d", c.output, c.code))
		if passes != c.passes || !strings.Contains(out, c.says) {
			t.Errorf("%s\npasses %v, want %v:\n%s", c.output, passes, c.passes, out)
		}
	}
}

func TestVulnFallsBackToModule(t *testing.T) {
	const offline = `[ "$2" = 'file:///a copy/data/osv' ] || { echo 'govulncheck: fetching vulnerabilities: no such host'; exit 1; }`
	w := newVulnTree(t)
	for _, c := range []struct {
		goCommand string
		passes    [2]bool
		says      string
	}{
		{`[ "$1" != list ] || echo 2026-11-05 /a copy`, [2]bool{true, true}, "vulndb of 2026-11-05"},
		{`[ "$1" != list ] || echo 2026-11-05 /damaged`, [2]bool{}, "fetching vulnerabilities"},
		{`[ "$1" != mod ]`, [2]bool{true, false}, "skipped"},
	} {
		if out, passes := w.checkVuln(c.goCommand, offline); passes != c.passes || !strings.Contains(out, c.says) {
			t.Errorf("%s passes %v, want %v:\n%s", c.goCommand, passes, c.passes, out)
		}
	}
}

func TestVulnRefusesReleaseWithUnreadableGoVersion(t *testing.T) {
	w := newVulnTree(t)
	for version, isReadable := range map[string]bool{
		"go1.26.10":                      true,
		"go1.27rc1":                      true,
		"go1.26.8 (a vendor's 1.26.8-1)": true,
		"go1.26.8-X:nodwarf5":            false,
		"go1.26.8-vendor X:nodwarf5":     false,
		"go1.28-devel_1a2b3c4d":          false,
		"devel go1.28":                   false,
		"":                               false,
	} {
		w.installVulnTools(version, "", "echo No vulnerabilities found.")
		out, err := w.runVuln(releaseTargets)
		if (err == nil) != isReadable {
			t.Errorf("%q: the check of a release ends with %v:\n%s", version, err, out)
		}
		if err != nil && !strings.Contains(out, "cannot read the Go version '"+version+"'") {
			t.Errorf("%q is not named:\n%s", version, out)
		}
		if out, err := w.runVuln(""); err != nil {
			t.Errorf("%q: the check in CI ends with %v:\n%s", version, err, out)
		}
	}
}
