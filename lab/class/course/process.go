package course

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"time"

	"cairn/lab/class/proctree"
)

// Program says how to start a student's node.
type Program struct {
	Command []string
	Sandbox []string      // command that precedes Command, and confines it; may be nil
	Dir     string        // working directory; "" means the current one
	Timeout time.Duration // maximum time for one turn; 0 means no limit
}

const (
	maxLine = 16 << 20 // maximum length of a line of output, in bytes

	startTimeouts = 3  // the first turn may take this many timeouts, because the program may be compiled first
	runTimeouts   = 30 // a build, and all turns of a run together, may take this many timeouts
)

// environment makes Python flush its output, write UTF-8 and repeat its runs.
var environment = []string{"PYTHONUNBUFFERED=1", "PYTHONUTF8=1", "PYTHONHASHSEED=0"}

// errSlow marks the failures that depend on the speed of the machine.
var errSlow = errors.New("too slow")

func (p Program) newExecCmd(command []string) *exec.Cmd {
	if p.Sandbox != nil {
		// env keeps the student's words from becoming options of the sandbox, which may also have cleared the environment.
		command = slices.Concat(p.Sandbox, []string{"env"}, environment, command)
	}
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Dir = p.Dir
	cmd.Env = append(cmd.Environ(), environment...)
	return cmd
}

// Run runs another command, such as a compiler, in the program's folder and sandbox. It returns the end of the
// command's output, and a failure unless the command succeeds.
func (p Program) Run(ctx context.Context, command []string, input string) (output string, f *Failure) {
	if p.Timeout > 0 {
		limited, cancel := context.WithTimeoutCause(ctx, runTimeouts*p.Timeout, errSlow)
		defer cancel()
		ctx = limited
	}
	var log logBuffer
	cmd := p.newExecCmd(command)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(input), &log, &log
	err := proctree.Run(ctx, cmd)
	switch text := strings.Join(command, " "); {
	case err == nil:
	case errors.Is(context.Cause(ctx), errSlow):
		f = slow("`%s` did not end within %v", text, runTimeouts*p.Timeout)
	case cmd.ProcessState == nil:
		f = notStarted(err)
	default:
		f = exited(cmd, fmt.Sprintf("`%s` failed", text))
	}
	if f != nil {
		f.Log = log.String()
	}
	return log.String(), f
}

func exited(cmd *exec.Cmd, what string) *Failure {
	return &Failure{What: fmt.Sprintf("%s (%v)", what, cmd.ProcessState), exited: true}
}

func notStarted(err error) *Failure {
	return &Failure{
		What: fmt.Sprintf("your program cannot be started: %v", err), missing: true,
		Hint: "install the language, or correct the command; a program in your folder begins with ./",
	}
}

func slow(format string, args ...any) *Failure {
	return &Failure{What: fmt.Sprintf(format, args...), Hint: "if it is only slow, or waits in a debugger, set --timeout 0", slow: true}
}

// process is a running Program.
type process struct {
	program  Program
	cmd      *exec.Cmd
	stdin    io.Closer
	toStdin  chan []byte
	lines    chan []byte   // lines of standard output; closed when it ends
	overflow bool          // whether the output ended with a line that was too long; set before lines is closed
	spent    time.Duration // total time of all turns
	input    bytes.Buffer  // all lines that were sent
	answered []byte        // the last line that counted as an answer
	log      logBuffer
	kill     func() // ends the process and its descendants
	wait     func() // waits until the process has ended, and its log is complete
}

func (p Program) start(ctx context.Context) (*process, error) {
	c := &process{program: p, cmd: p.newExecCmd(p.Command), toStdin: make(chan []byte), lines: make(chan []byte)}
	c.cmd.Stderr = &c.log
	stdin, inErr := c.cmd.StdinPipe()
	stdout, outErr := c.cmd.StdoutPipe()
	if err := errors.Join(inErr, outErr); err != nil {
		return nil, err
	}
	ctx, c.kill = context.WithCancel(ctx)
	waitForExit, err := proctree.Start(ctx, c.cmd)
	if err != nil {
		c.kill()
		return nil, err
	}
	var writer sync.WaitGroup
	writer.Go(func() { // in the background, so that a program that does not read cannot block the test
		for line := range c.toStdin {
			_, _ = stdin.Write(line) // if the program has ended, so has its output
		}
	})
	go c.readLines(stdout)
	c.stdin = stdin
	c.wait = sync.OnceFunc(func() {
		_ = waitForExit() // this closes both pipes; cmd.ProcessState has the result
		close(c.toStdin)
		writer.Wait()
		for range c.lines {
		}
	})
	return c, nil
}

func (p *process) stop() {
	p.kill()
	p.wait()
}

func (p *process) readLines(stdout io.Reader) {
	defer close(p.lines)
	lines := bufio.NewScanner(stdout)
	lines.Buffer(nil, maxLine)
	for lines.Scan() {
		p.lines <- bytes.Clone(lines.Bytes())
	}
	p.overflow = errors.Is(lines.Err(), bufio.ErrTooLong)
}

// exchangeEvent sends an event and returns the answer. It calls verify for each question that the program asks before.
func (p *process) exchangeEvent(ctx context.Context, e event, verify func(*question) (bool, *Failure)) (*answer, *Failure) {
	limit := p.program.Timeout
	if limit > 0 && p.spent > runTimeouts*limit {
		return nil, slow("your program needed more than %v for one run", runTimeouts*limit)
	}
	if e.Turn == 1 {
		limit *= startTimeouts
	}
	if limit > 0 {
		limited, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		ctx = limited
	}
	defer func(begun time.Time) { p.spent += time.Since(begun) }(time.Now())
	p.log.beginTurn(e.Turn)
	p.send(ctx, e)
	for {
		a, f := p.readAnswer(ctx)
		switch {
		case f != nil:
			return nil, f
		case a == nil:
			return nil, p.stopAndExplainTimeout(e.Turn, limit)
		case a.Verify == nil && a.Turn != e.Turn:
			return nil, p.badAnswer(`your answer has the "turn" %d instead of %d: answer each event exactly once, and repeat its turn`,
				a.Turn, e.Turn)
		case a.Verify == nil:
			return a, nil
		}
		valid, f := verify(a.Verify)
		if f != nil {
			return nil, f
		}
		p.send(ctx, map[string]bool{"valid": valid})
	}
}

func (p *process) send(ctx context.Context, v any) {
	line, _ := json.Marshal(v) // events always have an encoding
	line = append(line, '\n')
	p.input.Write(line)
	select {
	case p.toStdin <- line:
	case <-ctx.Done():
	}
}

// readAnswer returns the next answer, and adds all other lines to the log. It returns neither an answer nor a failure
// if ctx ends first.
func (p *process) readAnswer(ctx context.Context) (*answer, *Failure) {
	for {
		select {
		case <-ctx.Done():
			return nil, nil
		case line, open := <-p.lines:
			if !open {
				return nil, p.stopAndExplainExit(ctx)
			}
			if text := answerIn(line); text != nil {
				p.answered = line
				return p.decodeAnswer(text)
			}
			fmt.Fprintf(&p.log, "%s\n", line)
		}
	}
}

// answerIn returns the end of a line if that is a JSON object with the key "tip" or "verify", and otherwise nil. A
// byte-order mark, or a log without a line end, may precede the object.
func answerIn(line []byte) []byte {
	for range 8 { // more attempts would make long logs slow
		start := bytes.IndexByte(line, '{')
		if start < 0 {
			break
		}
		var keys struct{ Tip, Verify json.RawMessage }
		if json.Unmarshal(line[start:], &keys) == nil && (keys.Tip != nil || keys.Verify != nil) {
			return line[start:]
		}
		line = line[start+1:]
	}
	return nil
}

func (p *process) decodeAnswer(text []byte) (*answer, *Failure) {
	a, d := new(answer), json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	err := d.Decode(a)
	if err == nil {
		return a, nil
	}
	why := strings.NewReplacer("json: ", "", "encoding/hex: ", "in hex, ").Replace(err.Error())
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		why = fmt.Sprintf("%q cannot be a JSON %s", wrong.Field, wrong.Value)
	}
	return nil, p.badAnswer("your answer has the wrong form: %.100s", why)
}

// badAnswer returns a failure that quotes the last answer, which the student may have meant for the log.
func (p *process) badAnswer(format string, args ...any) *Failure {
	const rule = `a line that ends in JSON with "tip" or "verify" is an answer: to log such a line, use standard error`
	f := failuref(format, args...)
	f.Hint = fmt.Sprintf("you wrote %.200s\n%s", p.answered, rule)
	return f
}

// stopAndExplainExit gives the program until ctx ends to exit. Its output may close shortly before that, and killing it
// at once would hide its exit code.
func (p *process) stopAndExplainExit(ctx context.Context) *Failure {
	defer p.stop()
	if p.overflow {
		return failuref("your program wrote a line that is too long: more than %d MB", maxLine>>20)
	}
	unregister := context.AfterFunc(ctx, p.kill)
	defer unregister()
	_ = p.stdin.Close() // or a program that has only closed its output would wait for the next event
	p.wait()
	return exited(p.cmd, "your program ended without an answer")
}

// stopAndExplainTimeout closes the program's input, which makes most programs flush their output and end.
func (p *process) stopAndExplainTimeout(turn int, limit time.Duration) *Failure {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_ = p.stdin.Close() // this also ends a write that is blocked
	a, _ := p.readAnswer(ctx)
	switch {
	case a != nil:
		return slow("your program answered only after %v, when its input was closed: "+
			"read one line at a time, end each answer with a line break, and flush it", limit)
	case strings.Contains(logOfTurns(p.log.String(), turn), "tip"):
		return slow("your program gave no answer within %v: an answer is JSON on a single line of standard output", limit)
	}
	return slow("your program gave no answer within %v: look for an endless loop, or an event that it does not answer", limit)
}
