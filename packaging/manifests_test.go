package main

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"cairn/test/testfile"
)

// findAll returns the first group of each match of pattern in text. It fails the test if nothing matches.
func findAll(t *testing.T, pattern, text string) (found []string) {
	t.Helper()
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		found = append(found, match[1])
	}
	if len(found) == 0 {
		t.Fatalf("nothing matches %s in:\n%s", pattern, text)
	}
	return found
}

// composeServices returns the settings of each service in compose.yaml, by name.
func composeServices(t *testing.T) map[string]string {
	t.Helper()
	section := findAll(t, `(?m)^services:\n((?:  .*\n)+)`, testfile.Text(t, "compose.yaml"))[0]
	services := map[string]string{}
	for _, service := range findAll(t, `(?m)^  (\w+:\n(?:    .*\n)+)`, section) {
		name, settings, _ := strings.Cut(service, ":\n")
		services[name] = settings
	}
	return services
}

// A container that was reconnected to its network no longer resolves its own service name. If that name were a --peer,
// the node would wait for it as for a silent node.
func TestComposeNodesNameExactlyTheOthers(t *testing.T) {
	services := composeServices(t)
	for name, settings := range services {
		peers := findAll(t, `--peer (\w+):29421`, settings)
		for other := range services {
			if slices.Contains(peers, other) == (other == name) {
				t.Errorf("%s has the peers %v, but must name all other services, and not itself", name, peers)
			}
		}
	}
}

// Compose names a volume after the project and the volume's key. With other names, an upgrade would start empty nodes.
func TestComposeVolumesKeepTheirNames(t *testing.T) {
	services := composeServices(t)
	for _, name := range []string{"node1", "node2", "node3"} {
		if want := "volumes: [" + name + ":/data]"; !strings.Contains(services[name], want) {
			t.Errorf("%s lacks %q", name, want)
		}
	}
	if regexp.MustCompile(`(?m)^ *name:`).MatchString(testfile.Text(t, "compose.yaml")) {
		t.Error("compose.yaml sets the name of its project, network or a volume")
	}
}

func TestManifestsFitTwoCoresTogether(t *testing.T) {
	const (
		maxMillicores = 1600 // the system's pods need the rest
		maxMiB        = 3072
	)
	number := func(pattern, text string) int {
		n, err := strconv.Atoi(findAll(t, pattern, text)[0])
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	nodes := testfile.Text(t, "kubernetes.yaml")
	sweep := testfile.Text(t, "../docs/examples/sweep.yaml")
	merge := testfile.Text(t, "../docs/examples/merge.yaml")
	var millicores, mib int
	for manifest, pods := range map[string]int{nodes: 5, sweep: number(`parallelism: (\d+)`, sweep), merge: 1} {
		millicores += pods * number(`requests:\n +cpu: (\d+)m\n`, manifest)
		mib += pods * number(`requests:\n.*\n +memory: (\d+)Mi\n`, manifest)
	}
	if millicores > maxMillicores || mib > maxMiB {
		t.Errorf("five nodes, the sweep and its merge request %d millicores and %d MiB", millicores, mib)
	}
	if cores := number(`limits:\n +cpu: "(\d+)"`, sweep); cores != 4 {
		t.Errorf("a pod of the sweep may use %d cores, but the manual says 4", cores)
	}
}

// `make kubernetes` runs the commands in the manifest's comment.
func TestSweepManifestListsTheCommandsOfTheManual(t *testing.T) {
	commands := findAll(t, `(?m)^#   (.*\n)`, testfile.Text(t, "../docs/examples/sweep.yaml"))
	if block := strings.Join(commands, ""); !strings.Contains(testfile.Text(t, "../docs/research.md"), "\n"+block+"```") {
		t.Errorf("research.md lacks these commands:\n%s", block)
	}
}
