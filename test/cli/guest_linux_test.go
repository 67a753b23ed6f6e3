package cli_test

import (
	"bufio"
	"encoding/base64"
	"fmt"
	"net"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cairn/test/testproc"
)

// guestPatience limits the wait for a boot or a script. The guest's agent ends a script earlier.
const guestPatience = 6 * time.Minute

// With norandmaps, programs always load at the same addresses, so QEMU need not translate their code at each start.
const kernelOptions = "root=/dev/nvme0n1 rw console=ttyS0 quiet mitigations=off norandmaps"

// A guest is a virtual machine without a network card. tools/scripts/guest.sh builds its disk, and describes the agent
// that runs scripts in it.
type guest struct {
	t      *testing.T // owns QEMU, which outlives the subtest that reboots it
	kernel string
	dir    string // holds this run's copy of the disk, the second disk, and the agent's socket

	qemu    *testproc.Process
	agent   net.Conn
	answers *bufio.Reader
}

// newGuest boots a copy of the image. Its second disk, /dev/nvme0n2, is a tar archive of the folder files.
func newGuest(t *testing.T, image, files string) *guest {
	g := &guest{t: t, kernel: filepath.Join(image, "vmlinuz"), dir: t.TempDir()}
	testproc.Output(t, exec.Command("cp", "--sparse=always", filepath.Join(image, "disk.img"), g.dir))
	testproc.Output(t, exec.Command("tar", "--dereference", "-cf", filepath.Join(g.dir, "files.tar"), "-C", files, "."))
	g.boot(t, "")
	return g
}

func (g *guest) boot(t *testing.T, moreOptions string) {
	t.Helper()
	c := exec.Command("qemu-system-x86_64", strings.Fields(`-nodefaults -display none -no-reboot -m 1G
		-serial stdio -serial unix:agent,server=on,wait=on -device nvme,serial=guest
		-drive id=root,file=disk.img,format=raw,if=none,cache=unsafe -device nvme-ns,drive=root
		-drive id=files,file=files.tar,format=raw,if=none -device nvme-ns,drive=files`)...)
	c.Args = append(c.Args, "-kernel", g.kernel, "-append", kernelOptions+" "+moreOptions)
	c.Dir = g.dir
	g.qemu = testproc.Background(g.t, c)
	testproc.Until(t, "QEMU listens", func() bool {
		var err error
		g.agent, err = net.Dial("unix", filepath.Join(g.dir, "agent"))
		return err == nil
	})
	g.answers = bufio.NewReader(g.agent)
	g.answer(t)
}

// reboot shuts the system down as an administrator would, and boots it with more options for the kernel.
func (g *guest) reboot(t *testing.T, moreOptions string) {
	t.Helper()
	g.send(t, "sudo systemctl reboot")
	for { // QEMU closes the socket when it exits
		if _, err := g.answers.ReadString('\n'); err != nil {
			break
		}
	}
	g.agent.Close()
	testproc.Until(t, "QEMU exits", func() bool { return !g.qemu.Running() })
	g.boot(t, moreOptions)
}

// try runs a script, which ends at the first command that fails.
func (g *guest) try(t *testing.T, script string) (output string, ok bool) {
	t.Helper()
	g.send(t, script)
	return g.answer(t)
}

func (g *guest) send(t *testing.T, script string) {
	t.Helper()
	if _, err := fmt.Fprintln(g.agent, base64.StdEncoding.EncodeToString([]byte(script))); err != nil {
		t.Fatal(err)
	}
}

func (g *guest) answer(t *testing.T) (output string, ok bool) {
	t.Helper()
	_ = g.agent.SetReadDeadline(time.Now().Add(guestPatience)) // if the socket is closed, the read fails too
	line, err := g.answers.ReadString('\n')
	if err != nil {
		t.Fatalf("the guest does not answer: %v", err)
	}
	code, encoded, _ := strings.Cut(strings.TrimSpace(line), " ")
	text, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil {
		t.Fatalf("the guest answers %q: %v", line, err)
	}
	return string(text), code == "0"
}
