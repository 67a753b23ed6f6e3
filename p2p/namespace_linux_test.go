package p2p

import (
	"bytes"
	"fmt"
	"os"
	"runtime"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"cairn/chain"
	"cairn/test/testenv"
)

// alone is set in a process with its own network namespace.
const alone = "CAIRN_P2P_TEST_ALONE"

// Two nodes find each other on a network with multicast, even if it comes up after they start, and a node
// of another genesis finds none. The network is a namespace with only a loopback device: no packet of this
// test leaves it.
func TestPeersOnTheLocalNetworkFindEachOther(t *testing.T) {
	if !inOwnNetwork(t, 0) { // multicast comes up later, as on a wireless network
		return
	}
	cfg := eager()
	cfg.LAN = true
	cfg.Pace.LANSearch = 100 * time.Millisecond
	log := captureLog(&cfg)
	other := cfg
	other.Genesis = chain.Regtest().GenesisID()
	stranger := startPeer(t, other)
	a, b := startPeer(t, cfg), startPeer(t, cfg)
	eventually(t, "the search failed", func() bool { return log.count("cannot look for peers") == 3 })
	if err := loopbackOn(syscall.IFF_MULTICAST); err != nil {
		t.Fatal(err)
	}
	awaitGossip(t, a, b)
	if log.count("cannot look for peers") != 3 {
		t.Error("the failure was logged more than once")
	}
	if wanted := append(a.PersistentPeers(), b.PersistentPeers()...); len(wanted) != 0 {
		t.Errorf("found peers became persistent: %v", wanted)
	}
	if got := len(stranger.connected.peers); got != 0 {
		t.Errorf("a node of another genesis met %d peers", got)
	}
	if len(a.addrBook.list())+len(b.addrBook.list()) == 0 {
		t.Error("no address book has the other node")
	}
}

// inOwnNetwork runs the calling test again in a new network namespace, and returns true only in that process. Every
// test that sets Config.LAN or Config.NAT needs it, because such a node searches the local network for peers or a
// router.
func inOwnNetwork(t *testing.T, loopbackFlags uint16) bool {
	t.Helper()
	if os.Getenv(alone) != "" {
		// Ubuntu lets a process create a user namespace, but grants it no capabilities there.
		testenv.Need(t, "user namespaces with capabilities", loopbackOn(loopbackFlags))
		return true
	}
	cmd := rerun(t, t.Name(), alone+"=yes")
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNET,
		UidMappings: []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getgid(), Size: 1}},
	}
	out, err := cmd.CombinedOutput()
	switch {
	case cmd.Process == nil:
		testenv.Need(t, "user namespaces", err)
	case err != nil:
		t.Fatalf("in its own network: %v\n%s", err, out)
	case bytes.Contains(out, []byte("--- SKIP")):
		t.Skipf("in its own network:\n%s", out)
	}
	return false
}

// loopbackOn brings the loopback device up with additional flags.
func loopbackOn(more uint16) error {
	s, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_DGRAM, 0)
	if err != nil {
		return err
	}
	defer func() { _ = syscall.Close(s) }()
	request := struct { // struct ifreq of netdevice(7)
		name  [syscall.IFNAMSIZ]byte
		flags uint16
		_     [22]byte
	}{flags: syscall.IFF_UP | syscall.IFF_RUNNING | syscall.IFF_LOOPBACK | more}
	copy(request.name[:], "lo")
	_, _, errno := syscall.Syscall(syscall.SYS_IOCTL, uintptr(s), syscall.SIOCSIFFLAGS, uintptr(unsafe.Pointer(&request)))
	runtime.KeepAlive(&request)
	if errno != 0 {
		return fmt.Errorf("switch lo on: %w", errno)
	}
	return nil
}

// Without a router that answers, a node with Config.NAT runs and ends like any other.
func TestNodeWithNATMappingStartsAndStopsWithoutRouter(t *testing.T) {
	if !inOwnNetwork(t, syscall.IFF_MULTICAST) {
		return
	}
	cfg := eager()
	cfg.NAT = true
	a, b := linkedPair(t, cfg)
	publishTx(t, a, "hello")
	next(t, b.txs)
}

func TestAutoNATMayDialBackOnlyConnectedPeers(t *testing.T) {
	if inOwnNetwork(t, 0) {
		checkDialBack(t, true)
	}
}
