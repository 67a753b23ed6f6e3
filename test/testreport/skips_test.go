package main

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"cairn/test/testenv"
	"cairn/test/testfile"
)

func TestStrictReportFailsOnlyForUnlistedSkips(t *testing.T) {
	for name, c := range map[string]struct {
		pkg, test, lacks string
		fails            bool
	}{
		"unlisted":               {pkg: "cairn/chain", test: "TestDead", fails: true},
		"listed":                 {pkg: "cairn/test/load", test: "TestWearOfJoiningIsMeasured"},
		"in another package":     {pkg: "cairn/chain", test: "TestWearOfJoiningIsMeasured", fails: true},
		"subtest of listed test": {pkg: "cairn/test/nemesis", test: "TestNemesis/n60", fails: true},
		"without root":           {pkg: "cairn/chain", test: "TestDead", lacks: "root"},
		"without curl":           {pkg: "cairn/chain", test: "TestDead", lacks: "curl", fails: true},
	} {
		var events strings.Builder
		for _, e := range []event{
			{Action: "attr", Package: c.pkg, Test: c.test, Key: testenv.LacksAttribute, Value: c.lacks},
			{Action: "output", Package: c.pkg, Test: c.test, Output: "its own reason\n"},
			{Action: "skip", Package: c.pkg, Test: c.test},
		} {
			_ = json.NewEncoder(&events).Encode(e)
		}
		for _, strict := range []bool{false, true} {
			var out strings.Builder
			err := report(strings.NewReader(events.String()), &out, options{strict: strict})
			want := strict && c.fails
			if strings.Contains(fmt.Sprint(err), c.test) != want || strings.Contains(out.String(), "its own reason") != want {
				t.Errorf("%s, strict %v: %v, after:\n%s", name, strict, err, &out)
			}
		}
	}
}

func TestSkipsNameExistingTests(t *testing.T) {
	function := regexp.MustCompile(`(?m)^func (Test\w+)\(`)
	for _, s := range skips {
		files, _ := filepath.Glob(filepath.Join("../..", s.folder, "*_test.go"))
		s.tests, _, _ = strings.Cut(s.tests, "/") // the source has no names of subtests
		exists := false
		for _, file := range files {
			for _, found := range function.FindAllStringSubmatch(testfile.Text(t, file), -1) {
				exists = exists || s.permits(testID{"cairn/" + s.folder, found[1]})
			}
		}
		if !exists || s.reason == "" {
			t.Errorf("%+v has no reason, or matches no test", s)
		}
	}
}
