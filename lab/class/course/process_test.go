package course

import (
	"fmt"
	"testing"
	"time"
)

func TestHabitsOfBeginners(t *testing.T) {
	short := testing.Short()
	for _, habit := range pythonNode.variants(t, "habits.txt") {
		if short && (habit.verdict == "unknown" && habit.name != "buffered output" || habit.name == "floods its peers") {
			continue // these take seconds
		}
		t.Run(habit.name, func(t *testing.T) {
			t.Parallel()
			p, stage := pythonNode.program(t, habit.edits...), stageNamed(t, "headers")
			if habit.verdict != "unknown" {
				wantVerdict(t, runStage(t, stage, p, 1), habit.verdict, habit.says)
				return
			}
			// On a busy machine, the timeout may expire before the program shows its habit.
			p.Timeout = 200 * time.Millisecond
			r := runStage(t, stage, p, 1)
			for !matches(r, habit.says) && p.Timeout < 10*time.Second {
				p.Timeout *= 4
				r = runStage(t, stage, p, 1)
			}
			wantVerdict(t, r, habit.verdict, habit.says)
		})
	}
}

func TestMissingProgramIsUnknown(t *testing.T) {
	for _, stage := range Stages() {
		wantVerdict(t, runStage(t, stage, Program{Command: []string{"no-such-language"}}, 1), "unknown", "cannot be started")
	}
}

func TestTellingLine(t *testing.T) {
	for want, log := range map[string]string{
		"ImportError: no x":         "Traceback (most recent call last):\n  File \"error.py\"\n    raise Error\n%s\n",
		"Error: Cannot find module": "node:internal/loader:12\n  throw err;\n\n%s\n    at load\n\nNode.js v20\n",
		"A.java:1: error: no x":     "Picked up JAVA_TOOL_OPTIONS\n%s\nimport x;\n1 error\n",
		"panic: nil map":            "refused a block\n%s\n\ngoroutine 1\n",
		"env: 'ruby': No such file": "── turn 1\n%s\n",
	} {
		if got := tellingLine(fmt.Sprintf(log, want)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestLogOfTurns(t *testing.T) {
	var log logBuffer
	for turn, text := range []string{1: "one\n", 2: "", 3: "no line end", 10: "ten\r\n"} {
		log.beginTurn(turn)
		if text != "" {
			_, _ = log.Write([]byte(text))
		}
	}
	if got, want := logOfTurns(log.String(), 1, 2, 3), "── turn 1\none\n── turn 3\nno line end\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
