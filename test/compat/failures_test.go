//go:build unix

package compat_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"cairn/cmd/cairn/cairntest"
)

// failuresFile maps each invalid request to its outcome in the oldest release that has the method.
const failuresFile = "testdata/failures.json"

// invalidArguments are JSON values, each of which is passed for all required parameters of a method.
var invalidArguments = []string{`"nonsense"`, `"00"`, `"` + strings.Repeat("ab", 32) + `"`, `-1`, `1e30`, `{}`, `[]`}

// borderlineCommands are commands at the limit of what is accepted.
var borderlineCommands = []string{
	"peers ban 198.51.100.8 --for 500ms", "peers ban nonsense", "peers unban 198.51.100.9", "peers add nonsense",
	"mine generate 0", "mine generate nonsense", "block -1", "block nonsense", "tx nonsense", "explain nonsense", "proof nonsense",
}

func TestInvalidRequestsBehaveAsInEarlierReleases(t *testing.T) {
	promised := read[map[string]string](t, failuresFile)
	n := nodeWithBlocks(t, cairntest.Program(t))
	for _, request := range slices.Sorted(maps.Keys(promised)) {
		if got := n.outcome(request); got != promised[request] {
			t.Errorf("%s: %s was promised, it is %s", request, promised[request], got)
		}
	}
}

func TestRecordBaselineOfInvalidRequestOutcomes(t *testing.T) {
	if !*record {
		t.Skip("only with -record")
	}
	outcomes := read[map[string]string](t, failuresFile)
	n := nodeWithBlocks(t, newest.program(t))
	for _, request := range n.invalidRequests() {
		if outcomes[request] == "" {
			outcomes[request] = n.outcome(request)
		}
	}
	write(t, failuresFile, outcomes)
}

func nodeWithBlocks(t *testing.T, program string) *node {
	n := newNode(t, program, filepath.Join(t.TempDir(), "node"))
	n.ask("wallet", "create", "--no-passphrase")
	n.start()
	n.ask("mine", "generate", "3")
	return n
}

// invalidRequests returns borderlineCommands, and invalid calls of each method that has required parameters. Methods
// that wait are left out, because an unknown id is a valid argument for them.
func (n *node) invalidRequests() (requests []string) {
	for _, command := range borderlineCommands {
		requests = append(requests, "cairn "+command)
	}
	for _, m := range list(n.ask("rpc", "rpc.discover").(map[string]any)["methods"]) {
		name := m["name"].(string)
		required := slices.DeleteFunc(list(m["params"]), func(p map[string]any) bool { return p["required"] != true })
		if len(required) == 0 || strings.HasPrefix(name, "wait") {
			continue
		}
		requests = append(requests, name+" []")
		for _, argument := range invalidArguments {
			requests = append(requests, fmt.Sprintf("%s [%s]", name, strings.Join(slices.Repeat([]string{argument}, len(required)), ",")))
		}
	}
	slices.Sort(requests)
	return requests
}

// outcome runs "cairn ARGUMENTS" or calls "METHOD PARAMS", and returns the part of the answer that programs rely on.
func (n *node) outcome(request string) string {
	n.Helper()
	method, params, _ := strings.Cut(request, " ")
	if method == "cairn" {
		return fmt.Sprint("exit code ", n.try(strings.Fields(params)...).Code)
	}
	response := n.request(http.MethodPost, "/", fmt.Sprintf(`{"id":1,"method":%q,"params":%s}`, method, params), true)
	defer response.Body.Close()
	var answer struct {
		Result any
		Error  *struct{ Code int }
	}
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil {
		n.Fatalf("%s: %v", request, err)
	}
	switch word, isText := answer.Result.(string); {
	case answer.Error != nil:
		return fmt.Sprintf("error %d with HTTP status %d", answer.Error.Code, response.StatusCode)
	case isText && len(word) < 32: // a reason, such as submitblock's, and not an id
		return "the result " + word
	}
	return "a result of type " + typeOf(answer.Result)
}
