// Testreport reads the output of go test -json, and prints what go test would have printed without that flag. It then
// lists the ten slowest tests.
//
// With -strict, it also fails if a test has skipped itself, unless skips.go has the reason.
package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"cairn/test/testenv"
)

func main() {
	var o options
	flag.BoolVar(&o.strict, "strict", false, "fail for a skipped test that skips.go does not list")
	flag.BoolVar(&o.verbose, "v", false, "print all output, as go test -v does")
	flag.Parse()
	if err := report(os.Stdin, os.Stdout, o); err != nil {
		fmt.Fprintln(os.Stderr, "testreport:", err)
		os.Exit(1)
	}
}

// slowSeconds is the elapsed time from which a test may be listed among the slowest.
const slowSeconds = 2

type options struct{ strict, verbose bool }

// An event is a line of go test -json: see go doc test2json.
type event struct {
	Action, Package, Test, Output string
	Key, Value                    string  // of an attribute
	Elapsed                       float64 // in seconds
}

// A testID identifies a test or a subtest.
type testID struct{ pkg, name string }

func (e event) testID() testID { return testID{e.Package, e.Test} }

// A printer holds back the output of each test until it is known to have failed.
type printer struct {
	options
	out      io.Writer
	held     map[string][]event // by package
	lacks    map[testID]string  // the facility that a test has reported as missing
	slow     []event
	unlisted []string // tests that have skipped themselves without a listed reason
}

func report(in io.Reader, out io.Writer, o options) error {
	p := printer{options: o, out: out, held: map[string][]event{}, lacks: map[testID]string{}}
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
	return errors.Join(lines.Err(), p.checkSkips())
}

func (p *printer) handle(e event) {
	switch e.Action {
	case "build-output":
		fmt.Fprint(p.out, e.Output)
	case "output":
		p.write(e)
	case "attr":
		if e.Key == testenv.LacksAttribute {
			p.lacks[e.testID()] = e.Value
		}
	case "pass", "skip", "fail":
		if e.Test == "" {
			p.endPackage(e)
		} else {
			p.endTest(e)
		}
	}
}

func (p *printer) write(e event) {
	if p.verbose {
		fmt.Fprint(p.out, e.Output)
		return
	}
	p.held[e.Package] = append(p.held[e.Package], e)
}

// endTest prints the output of a test that has failed, or has skipped itself without a listed reason.
func (p *printer) endTest(e event) {
	isUnlisted := p.strict && e.Action == "skip" && !isExpectedSkip(e.testID(), p.lacks[e.testID()])
	if isUnlisted {
		p.unlisted = append(p.unlisted, e.Package+" "+e.Test)
	}
	if e.Action == "pass" && e.Elapsed >= slowSeconds && !strings.Contains(e.Test, "/") {
		p.slow = append(p.slow, e)
	}
	p.held[e.Package] = slices.DeleteFunc(p.held[e.Package], func(line event) bool {
		if line.Test == e.Test && (isUnlisted || e.Action == "fail") {
			fmt.Fprint(p.out, line.Output)
		}
		return line.Test == e.Test
	})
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
	if len(p.slow) == 0 {
		return
	}
	slices.SortStableFunc(p.slow, func(a, b event) int { return cmp.Compare(b.Elapsed, a.Elapsed) })
	fmt.Fprintln(p.out, "\nthe slowest tests, by elapsed time:")
	for _, e := range p.slow[:min(len(p.slow), 10)] {
		fmt.Fprintf(p.out, "%6.1f s  %s %s\n", e.Elapsed, e.Package, e.Test)
	}
}

func (p *printer) checkSkips() error {
	if len(p.unlisted) == 0 {
		return nil
	}
	return fmt.Errorf("these tests have skipped themselves. Make them run, or give the reason in test/testreport/skips.go:\n\t%s",
		strings.Join(p.unlisted, "\n\t"))
}
