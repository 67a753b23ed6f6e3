package terminal

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"syscall"
	"time"

	"golang.org/x/term"

	"cairn/internal/english"
)

const (
	maxQueued = 1 << 20         // maximum total size of the queued messages in bytes; further messages are dropped
	LastWrite = 2 * time.Second // maximum time to wait for blocked output before the program exits
)

// A Printer writes all output of the program, in a single goroutine. Output can be blocked, for example because the
// user has paused the terminal. Only this goroutine then has to wait.
type Printer struct {
	ctx context.Context // cancelled when a signal stops the program

	mu      sync.Mutex
	queue   []chunk   // text that has not been written yet; guarded by mu
	size    int       // total size of the queued messages in bytes; guarded by mu
	dropped int       // number of lines that were dropped since the last report; guarded by mu
	report  func(int) // called with the number of dropped lines once the queue is empty; guarded by mu
	failing bool      // whether the last message could not be written, so that a report would be lost too; guarded by mu
	// Whether Flush waits no longer than LastWrite even if no signal has stopped the program (see Unblocked); guarded
	// by mu.
	brief bool
	idle  chan struct{} // closed when the queue becomes empty; nil if it is empty; guarded by mu
}

// chunk is a text in the printer's queue.
type chunk struct {
	to   io.Writer
	text []byte
	done chan error // receives the result once the text has been written; nil for messages
}

// stream is an io.Writer that passes the text to a printer, which then writes it.
type stream struct {
	io.Writer
	by    *Printer
	waits bool // whether Write waits until the text has been written, which it does for results, but not for messages

	verbatim bool // whether the stream carries data, to which TextForLocale must not be applied
}

// NewPrinter returns a Printer. ctx is cancelled when a signal stops the program.
func NewPrinter(ctx context.Context) *Printer {
	p := &Printer{ctx: ctx}
	p.report = func(lines int) {
		_, _ = fmt.Fprintln(p.MessageWriter(os.Stderr), english.Plural(lines, "line was", "lines were"),
			"dropped, because output was blocked or failed")
	}
	return p
}

// MessageWriter returns a stream for messages to the user, such as log messages. Writing to it never blocks: if the
// queue or the disk is full, the text is dropped, and the dropped lines are counted.
func (p *Printer) MessageWriter(w io.Writer) io.Writer { return &stream{Writer: w, by: p} }

// ResultWriter returns a stream for the results of commands. Writing to it blocks until the text has been written, and
// returns any error.
func (p *Printer) ResultWriter(w io.Writer) io.Writer { return &stream{Writer: w, by: p, waits: true} }

// ErrPipe is returned if a result cannot be written because the program that reads it has exited, as head does.
var ErrPipe = errors.New("the reader of the output has exited")

// Write adds a text to the queue. If s.waits is set, Write returns only after the text has been written.
func (s *stream) Write(text []byte) (int, error) {
	c := chunk{to: s.Writer, text: bytes.Clone(text)}
	if !s.verbatim && LegacyLocale() {
		c.text = []byte(TextForLocale(string(text)))
	}
	if !s.waits {
		s.by.enqueue(c)
		return len(text), nil
	}
	c.done = make(chan error, 1)
	s.by.enqueue(c)
	err := s.by.awaitWritten(c.done)
	if errors.Is(err, syscall.EPIPE) {
		err = ErrPipe
	}
	if err != nil {
		return 0, err
	}
	return len(text), nil
}

// enqueue adds a chunk to the queue, and starts the goroutine that writes it, unless that is already running.
func (p *Printer) enqueue(c chunk) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if c.done == nil {
		if p.size+len(c.text) > maxQueued {
			p.dropped += bytes.Count(c.text, []byte{'\n'})
			return
		}
		p.size += len(c.text)
	}
	p.queue = append(p.queue, c)
	if p.idle == nil {
		p.idle = make(chan struct{})
		go p.drainQueue()
	}
}

// drainQueue writes the queued chunks until the queue is empty.
func (p *Printer) drainQueue() {
	for c, ok := p.dequeue(); ok; c, ok = p.dequeue() {
		written, err := c.to.Write(c.text)
		if c.done != nil {
			c.done <- err
		} else {
			p.countUnwritten(c.text[written:], err)
		}
	}
}

// countUnwritten records the result of writing a message. A reader that has exited misses no lines.
func (p *Printer) countUnwritten(rest []byte, err error) {
	if errors.Is(err, syscall.EPIPE) {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.failing = err != nil
	p.dropped += bytes.Count(rest, []byte{'\n'})
}

func (p *Printer) dequeue() (c chunk, ok bool) {
	p.mu.Lock()
	if len(p.queue) == 0 && p.dropped > 0 && !p.failing {
		lines, report := p.dropped, p.report
		p.dropped = 0
		p.mu.Unlock()
		report(lines) // mu must be unlocked here, because report queues a message
		p.mu.Lock()
	}
	defer p.mu.Unlock()
	if len(p.queue) == 0 {
		close(p.idle)
		p.idle, p.queue = nil, nil
		return c, false
	}
	c = p.queue[0]
	p.queue[0] = chunk{}
	p.queue = p.queue[1:]
	if c.done == nil {
		p.size -= len(c.text)
	}
	return c, true
}

// awaitWritten waits until a result has been written, and returns any error. After a signal has stopped the program,
// it waits no longer than LastWrite.
func (p *Printer) awaitWritten(done <-chan error) error {
	select {
	case err := <-done:
		return err
	case <-p.ctx.Done():
	}
	select {
	case err := <-done:
		return err
	case <-time.After(LastWrite):
		return errors.New("output is blocked")
	}
}

// Flush waits until all queued text has been written. After a signal has stopped the program, or after a call to
// Unblocked, Flush waits no longer than LastWrite.
func (p *Printer) Flush() {
	p.mu.Lock()
	idle, brief := p.idle, p.brief
	p.mu.Unlock()
	if idle == nil {
		return
	}
	if !brief {
		select {
		case <-idle:
			return
		case <-p.ctx.Done():
		}
	}
	select {
	case <-idle:
	case <-time.After(LastWrite):
	}
}

// Unblocked returns a stream that queues the results for w like messages. From then on, the stream's Printer waits for
// blocked output no longer than LastWrite. A writer that is no stream is returned as it is.
func Unblocked(w io.Writer) io.Writer {
	s, ok := w.(*stream)
	if !ok {
		return w
	}
	s.by.mu.Lock()
	defer s.by.mu.Unlock()
	s.by.brief = true
	return s.by.MessageWriter(s.Writer)
}

// OnDropped sets the function that is called when a stream's Printer has dropped lines. It receives their number.
func OnDropped(w io.Writer, report func(lines int)) {
	if s, ok := w.(*stream); ok {
		s.by.mu.Lock()
		defer s.by.mu.Unlock()
		s.by.report = report
	}
}

// Flush calls the method of that name on a stream's Printer. It does nothing for any other writer.
func Flush(w io.Writer) {
	if s, ok := w.(*stream); ok {
		s.by.Flush()
	}
}

// IsTerminal reports whether w writes to a terminal.
func IsTerminal(w io.Writer) bool {
	_, is := terminalOf(w)
	return is
}

// InBackground reports whether the program runs in the background of its terminal, for example after it was started
// with `&`.
func InBackground(w io.Writer) bool {
	f, is := terminalOf(w)
	return is && !InForeground(f)
}

func terminalOf(w io.Writer) (f *os.File, is bool) {
	if s, ok := w.(*stream); ok {
		w = s.Writer
	}
	f, ok := w.(*os.File)
	return f, ok && term.IsTerminal(int(f.Fd()))
}

// terminalWidth returns the width of a terminal in columns, or 0 if it is unknown.
func terminalWidth(w io.Writer) int {
	f, is := terminalOf(w)
	if !is {
		return 0
	}
	width, _, err := term.GetSize(int(f.Fd()))
	if err != nil {
		return 0
	}
	return width
}

// Inheritable returns the file behind a stream. For any other writer, os/exec creates a pipe, which is no terminal,
// loses the order of the two streams, and stays open while a background process runs.
func Inheritable(w io.Writer) io.Writer {
	if s, ok := w.(*stream); ok {
		return s.Writer
	}
	return w
}
