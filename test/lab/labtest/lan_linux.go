package labtest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// Host is a computer on a virtual switch. Its methods cause faults in the kernel, and most of them return a function
// that repairs the fault. Only the test's goroutine may call them.
type Host struct {
	*Namespace
	lan    *Namespace // contains the switch
	subnet string
	number int
	last   int // last number of the address
	tables int // number of nftables tables created so far
}

// PrivateSubnet contains the first three numbers of a private range of addresses.
const PrivateSubnet = "10.99.0"

// NewLAN returns n computers on one switch, which has no connection to any other network. Their addresses begin with
// the three numbers of subnet.
func NewLAN(t *testing.T, subnet string, n int) []*Host {
	t.Helper()
	lan := NewNamespace(t)
	lan.IP("link add name switch type bridge", "link set switch up")
	hosts := make([]*Host, n)
	for i := range hosts {
		h := &Host{Namespace: NewNamespace(t), lan: lan, subnet: subnet, number: i, last: i + 1}
		lan.IP(fmt.Sprintf("link add %s type veth peer name eth0 address %s netns %d", h.switchPortName(), h.mac(), h.thread),
			"link set "+h.switchPortName()+" master switch up")
		h.setNetSysctl("ipv6/conf/eth0/disable_ipv6", 1) // the filters match only IPv4
		h.IP("addr add "+h.Address()+"/24 dev eth0", "link set eth0 up")
		hosts[i] = h
	}
	for _, h := range hosts {
		// By default, ARP gives up after 3 s, which is less than the round trip of a slow link.
		h.setNetSysctl("ipv4/neigh/eth0/mcast_solicit", 8)
		h.setNetSysctl("ipv4/neigh/eth0/ucast_solicit", 8)
	}
	return hosts
}

func (h *Host) switchPortName() string { return fmt.Sprint("port", h.number) }

func (h *Host) mac() string { return fmt.Sprintf("02:00:00:00:00:%02x", h.number+1) }

// Address returns the computer's current IP address.
func (h *Host) Address() string { return fmt.Sprintf("%s.%d", h.subnet, h.last) }

// Move gives the computer an address that ends with the given number.
func (h *Host) Move(last int) {
	h.t.Helper()
	h.last = last
	h.IP("addr flush dev eth0", "addr add "+h.Address()+"/24 dev eth0")
}

// Unplug takes the computer's link down.
func (h *Host) Unplug() (repair func()) {
	h.t.Helper()
	h.lan.IP("link set " + h.switchPortName() + " down")
	return func() { h.lan.IP("link set " + h.switchPortName() + " up") }
}

// Separate moves computers of one network to a switch of their own, which has no link to the others.
func Separate(side []*Host) (repair func()) {
	lan := side[0].lan
	lan.t.Helper()
	plug := func(bridge string) {
		for _, h := range side {
			lan.IP("link set " + h.switchPortName() + " master " + bridge)
		}
	}
	lan.IP("link add name apart type bridge", "link set apart up")
	plug("apart")
	return func() {
		plug("switch")
		lan.IP("link del apart")
	}
}

// Filter applies rules of nftables to the packets that the computer receives from the given others.
func (h *Host) Filter(from []*Host, rules ...string) (repair func()) {
	h.t.Helper()
	var lines []string
	for _, other := range from {
		for _, rule := range rules {
			lines = append(lines, "iifname eth0 ether saddr "+other.mac()+" "+rule)
		}
	}
	return h.addFirewallChain("filter hook input priority 0", lines...)
}

// Reject is like Filter, but answers TCP with a reset, and UDP with an ICMP error.
func (h *Host) Reject(from []*Host) (repair func()) {
	h.t.Helper()
	return h.Filter(from, "tcp flags & rst == 0 reject with tcp reset", "meta l4proto udp reject")
}

// Forget acts like a router with NAT that loses its table of connections: it drops all further packets of the open
// TCP connections, and gives outgoing UDP flows another port. New connections work.
func (h *Host) Forget() {
	h.t.Helper()
	h.addFirewallChain("filter hook input priority 0", "iifname eth0 ct state invalid drop")
	h.addFirewallChain("filter hook output priority 0", "oifname eth0 ct state invalid drop")
	h.addFirewallChain("nat hook postrouting priority 100", "oifname eth0 meta l4proto udp masquerade to :40000-50000 random")
	h.setNetSysctl("netfilter/nf_conntrack_tcp_loose", 0)
	h.must(h.runProgram("", "conntrack", "--flush"))
}

// addFirewallChain adds a table with one chain to the computer's firewall.
func (h *Host) addFirewallChain(kind string, rules ...string) (remove func()) {
	h.t.Helper()
	h.tables++
	table := fmt.Sprint("table ip fault", h.tables)
	h.must(h.runProgram(fmt.Sprintf("%s {\nchain rules {\ntype %s\n%s\n}\n}\n", table, kind, strings.Join(rules, "\n")), "nft", "-f", "-"))
	return func() { h.must(h.runProgram("", "nft", "delete "+table)) }
}

// Delay delays the packets on the computer's link by d in each direction.
func (h *Host) Delay(d time.Duration) (repair func()) {
	h.t.Helper()
	netem := func(n *Namespace, device string) error {
		return n.runProgram("", "tc", "qdisc", "add", "dev", device, "root", "netem", "delay", fmt.Sprint(d.Milliseconds(), "ms"))
	}
	if netem(h.lan, h.switchPortName()) != nil {
		return h.delayWithoutNetem(d)
	}
	h.must(netem(h.Namespace, "eth0"))
	return func() {
		h.must(h.lan.runProgram("", "tc", "qdisc", "del", "dev", h.switchPortName(), "root"))
		h.must(h.runProgram("", "tc", "qdisc", "del", "dev", "eth0", "root"))
	}
}

// delayWithoutNetem inserts wirefilter between the computer's port and the switch:
//
//	port ── bridge ── near tap ── vde_switch ── wirefilter ── far tap ── switch
func (h *Host) delayWithoutNetem(d time.Duration) (repair func()) {
	h.t.Helper()
	bridge, near, far := h.switchPortName()+"bridge", h.switchPortName()+"near", h.switchPortName()+"far"
	h.lan.IP("link add name "+bridge+" type bridge", "link set "+bridge+" up",
		"tuntap add mode tap name "+near, "link set "+near+" master "+bridge+" up",
		"tuntap add mode tap name "+far, "link set "+far+" master switch up")
	dir, err := os.MkdirTemp("", "vde") // the test's own directory can be too long for the name of a socket
	h.must(err)
	h.t.Cleanup(func() { _ = os.RemoveAll(dir) })
	stopHub := h.launchVDE(filepath.Join(dir, "hub", "ctl"), "vde_switch", "--hub", "--tap", near, "--sock", filepath.Join(dir, "hub"))
	console := filepath.Join(dir, "console")
	stopFilter := h.launchVDE(console, "wirefilter", "-M", console, "-v", dir+"/hub:tap://"+far, "-d", fmt.Sprint(d.Milliseconds()))
	h.lan.IP("link set " + h.switchPortName() + " master " + bridge)
	return func() {
		h.lan.IP("link set " + h.switchPortName() + " master switch")
		stopFilter()
		stopHub()
		h.lan.IP("link del "+far, "link del "+near, "link del "+bridge)
	}
}

// launchVDE starts a program of vde beside the switch, and waits until it has created its socket.
func (h *Host) launchVDE(socket, name string, args ...string) (stop func()) {
	h.t.Helper()
	var stderr strings.Builder
	c := exec.Command(name, args...)
	c.Stderr = &stderr
	_, err := c.StdinPipe() // the program ends when its standard input does
	h.must(err)
	stop = h.lan.Launch(c)
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(20 * time.Millisecond) {
		_, err = os.Stat(socket)
		if err == nil {
			return stop
		}
	}
	stop()
	h.t.Fatalf("%v did not start: %v\n%s", c, err, &stderr)
	return nil
}
