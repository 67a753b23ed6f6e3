//go:build unix

package compat_test

import (
	"fmt"
	"io"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/cmd/cairn/cairntest"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

// A surface lists the names that scripts and programs may use.
type surface struct {
	Version string         `json:"version"` // of the release
	Flags   []string       `json:"flags"`   // of each command
	Metrics []string       `json:"metrics"` // names, types and labels
	Routes  map[string]int `json:"routes"`  // HTTP status by caller and route
	RPC     any            `json:"rpc"`     // the OpenRPC document
}

var routes = []string{
	"/", "/healthz", "/metrics", "/events", "/assets/none", "/nowhere",
	"/rest/chaininfo.json", "/rest/mempool/info.json", "/rest/blockhashbyheight/0.hex",
}

func surfaceOf(t *testing.T, program string) surface {
	dir := t.TempDir()
	n := newNode(t, program, filepath.Join(dir, "n"))
	n.start()
	s := surface{
		Flags: flagsOf(t, program, dir), Metrics: n.metrics(),
		Routes: map[string]int{}, RPC: n.ask("rpc", "rpc.discover"),
	}
	for _, route := range routes {
		for caller, known := range map[string]bool{"stranger": false, "user": true} {
			response := n.get(route, known)
			s.Routes[caller+" "+route] = response.StatusCode
			_ = response.Body.Close()
		}
	}
	n.stop()
	return s
}

var option = regexp.MustCompile(`\\fB--([a-z0-9-]+)\\fP(\[?)`)

// flagsOf reads the flags from the commands' manual pages. There, a flag without a value has its default in brackets.
func flagsOf(t *testing.T, program, dir string) (flags []string) {
	man := filepath.Join(dir, "man")
	testproc.Output(t, command(t, dir, program, "man", man))
	pages, err := filepath.Glob(filepath.Join(man, "*.1"))
	if err != nil {
		t.Fatal(err)
	}
	for _, page := range pages {
		name := strings.TrimSuffix(path.Base(page), ".1")
		flags = append(flags, name)
		for _, found := range option.FindAllStringSubmatch(testfile.Text(t, page), -1) {
			kind := "VALUE"
			if found[2] != "" {
				kind = "alone"
			}
			flags = append(flags, fmt.Sprintf("%s --%s %s", name, found[1], kind))
		}
	}
	return flags
}

var commentedKey = regexp.MustCompile(`(?m)^# ([a-z0-9-]+ = )`)

// configOf returns the config file that the program writes, with every key set.
func configOf(t *testing.T, program, dir string) string {
	file := filepath.Join(dir, "cairn.toml")
	testproc.Output(t, command(t, dir, program, "config", "init", "--config", file))
	return commentedKey.ReplaceAllString(testfile.Text(t, file), "$1")
}

var (
	counter = regexp.MustCompile(`(?m)^# TYPE (\S+ \S+)$`)
	sample  = regexp.MustCompile(`(?m)^(\w+)\{(.*)\} `)
	label   = regexp.MustCompile(`(\w+)="(?:[^"\\]|\\.)*"`)
)

// metrics lists Cairn's own metrics, with their types and labels.
func (n *node) metrics() (names []string) {
	n.Helper()
	response := n.get("/metrics", true)
	defer response.Body.Close()
	text := string(must(io.ReadAll(response.Body)))
	for _, found := range counter.FindAllStringSubmatch(text, -1) {
		names = append(names, found[1])
	}
	for _, found := range sample.FindAllStringSubmatch(text, -1) {
		for _, l := range label.FindAllStringSubmatch(found[2], -1) {
			names = append(names, found[1]+" by "+l[1])
		}
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return !strings.HasPrefix(name, "cairn_") })
}

// Apart from the removals, each release has all names of the earlier ones, so the newest covers them all.
func TestFlagsMetricsAndMethodsStillExist(t *testing.T) {
	surfaceOf(t, cairntest.Program(t)).covers(t, read[surface](t, surfaceFile))
}

// covers reports every earlier name that is gone.
func (s surface) covers(t *testing.T, was surface) {
	t.Helper()
	gone(t, "command or flag", was.Flags, s.Flags)
	gone(t, "metric", was.Metrics, s.Metrics)
	for route, status := range was.Routes {
		if s.Routes[route] != status {
			t.Errorf("GET %s: status %d was promised, it is %d", route, status, s.Routes[route])
		}
	}
	methods(t, was.RPC, s.RPC)
}

func TestConfigKeysOfEarlierReleasesAreStillRead(t *testing.T) {
	each(t, releases, func(t *testing.T, r release) {
		testproc.Output(t, command(t, t.TempDir(), cairntest.Program(t), "version", "--config", must(filepath.Abs(r.file("cairn.toml")))))
	})
}

// gone reports the promised names that are missing, unless their removal was announced.
func gone(t *testing.T, what string, promised, now []string) {
	t.Helper()
	for _, name := range promised {
		if !slices.Contains(now, name) && !isRemoved(name) {
			t.Errorf("promised %s is gone: %s", what, name)
		}
	}
}
