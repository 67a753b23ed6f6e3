package conformance

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestBtcctlCallsEveryMethod calls every method that btcd's btcctl supports.
func TestBtcctlCallsEveryMethod(t *testing.T) {
	s := newFixture(t)
	var known, strange []string
	for _, q := range s.questions() {
		answer, err := s.btcctl(q)
		what := "btcctl " + strings.Join(words(q), " ")
		switch {
		case strings.Contains(answer, "Unrecognized command") || strings.Contains(answer, "is not registered"):
			strange = append(strange, q.method)
		case err != nil:
			t.Errorf("%.200s: %v: %s", what, err, answer)
		case !strings.Contains(answer, q.says):
			t.Errorf("%.200s: %q is not in %s", what, q.says, answer)
		default:
			known = append(known, q.method)
			show(t, cut(what), answer)
		}
	}
	s.awaitExit()
	fmt.Printf("btcctl: %d calls answered; it knows no %s\n", len(known), strings.Join(strange, ", "))
	if len(known) < 30 {
		t.Errorf("only %d calls were answered", len(known))
	}
}

func cut(s string) string {
	if len(s) > 160 {
		return s[:160] + "…"
	}
	return s
}

func words(q question) []string {
	list := []string{q.method}
	for _, a := range q.args {
		if text, ok := a.(string); ok {
			list = append(list, text)
			continue
		}
		b, _ := json.Marshal(a)
		list = append(list, string(b))
	}
	return list
}

// config creates an empty configuration file. Without one, btcctl would write its own.
func (f *fixture) config() string {
	path := filepath.Join(f.Dir, "btcctl.conf")
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		f.Fatal(err)
	}
	return path
}

func (f *fixture) btcctl(q question) (string, error) {
	f.Helper()
	args := append([]string{
		"--configfile=" + f.config(), "--notls", "--rpcserver=" + f.RPC, "--rpcuser=" + user,
		"--rpcpass=" + password,
	}, words(q)...)
	c := exec.Command(program(f.T, "btcctl"), args...)
	c.Env = append(os.Environ(), "HOME="+f.Dir)
	out, err := c.CombinedOutput()
	return string(out), err
}
