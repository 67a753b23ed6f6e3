package proctree

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"testing"
	"time"
)

const roleVariable = "PROCTREE_ROLE"

// TestMain also plays the programs that the tests start. Each inherits standard output, so that ends only when all
// have.
func TestMain(m *testing.M) {
	switch role := os.Getenv(roleVariable); role {
	case "":
		m.Run()
	case "grandchild":
		fmt.Println("started")
		time.Sleep(2 * patience)
	default:
		child := program("grandchild", os.Stdout)
		if err := child.Start(); err != nil {
			panic(err)
		}
		if role == "waits" {
			_ = child.Wait()
		}
	}
}

const patience = time.Minute

func program(role string, out *os.File) *exec.Cmd {
	cmd := exec.Command(os.Args[0])
	cmd.Env, cmd.Stdout = append(os.Environ(), roleVariable+"="+role), out
	return cmd
}

func TestNoDescendantIsLeft(t *testing.T) {
	for _, c := range []struct{ role, end string }{{"waits", "cancel"}, {"exits", "cancel"}, {"exits", "wait"}, {"exits", "run"}} {
		t.Run(c.role+" "+c.end, func(t *testing.T) {
			r, w, err := os.Pipe()
			if err != nil {
				t.Fatal(err)
			}
			defer r.Close()
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			wait := func() error { return nil }
			if c.end == "run" {
				err = Run(ctx, program(c.role, w))
			} else if wait, err = Start(ctx, program(c.role, w)); err == nil {
				_, err = bufio.NewReader(r).ReadString('\n')
			}
			if err != nil {
				t.Fatal(err)
			}
			defer wait()
			_ = w.Close()
			if c.end == "cancel" {
				cancel()
			} else {
				_ = wait()
			}
			wantEnd(t, r)
		})
	}
}

func wantEnd(t *testing.T, output io.Reader) {
	ended := make(chan struct{})
	go func() {
		_, _ = io.Copy(io.Discard, output)
		close(ended)
	}()
	select {
	case <-ended:
	case <-time.After(patience):
		t.Error("a descendant is still running")
	}
}
