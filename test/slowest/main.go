// Slowest reads the output of go test -json. It prints what go test would have printed without that flag, and then the
// ten slowest tests, which are the first to consider for testing.Short.
package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
)

func main() {
	if err := report(os.Stdin, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "slowest:", err)
		os.Exit(1)
	}
}

// An event is a line of go test -json: see go doc test2json.
type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64 // in seconds
}

// A printer holds back the output of each test until it is known to have failed.
type printer struct {
	out    io.Writer
	held   map[string][]event // by package
	passed []event
}

func report(in io.Reader, out io.Writer) error {
	p := printer{out: out, held: map[string][]event{}}
	lines := bufio.NewScanner(in)
	lines.Buffer(nil, 1<<24)
	for lines.Scan() {
		var e event
		if json.Unmarshal(lines.Bytes(), &e) != nil {
			e = event{Action: "build-output", Output: lines.Text() + "\n"}
		}
		p.handle(e)
	}
	p.printSlowest()
	return lines.Err()
}

func (p *printer) handle(e event) {
	switch {
	case e.Action == "build-output":
		fmt.Fprint(p.out, e.Output)
	case e.Action == "output":
		p.held[e.Package] = append(p.held[e.Package], e)
	case e.Action != "pass" && e.Action != "skip" && e.Action != "fail":
	case e.Test == "":
		p.endPackage(e)
	case e.Action != "fail":
		p.held[e.Package] = slices.DeleteFunc(p.held[e.Package], func(line event) bool { return line.Test == e.Test })
		if !strings.Contains(e.Test, "/") {
			p.passed = append(p.passed, e)
		}
	}
}

// endPackage prints the last line of a package that has passed. After a failure it prints all that is held, which
// includes the output of tests that have crashed or timed out.
func (p *printer) endPackage(e event) {
	lines := p.held[e.Package]
	delete(p.held, e.Package)
	switch e.Action {
	case "skip": // it has no tests
		return
	case "pass":
		lines = lines[max(len(lines)-1, 0):]
	}
	for _, line := range lines {
		fmt.Fprint(p.out, line.Output)
	}
}

func (p *printer) printSlowest() {
	slices.SortStableFunc(p.passed, func(a, b event) int { return cmp.Compare(b.Elapsed, a.Elapsed) })
	fmt.Fprintln(p.out, "\nthe slowest tests, by elapsed time:")
	for _, e := range p.passed[:min(len(p.passed), 10)] {
		fmt.Fprintf(p.out, "%6.1f s  %s %s\n", e.Elapsed, e.Package, e.Test)
	}
}
