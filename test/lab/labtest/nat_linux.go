package labtest

import "fmt"

// BehindNAT makes the computer a home router, and returns a new computer behind it. That one can dial out, but others
// cannot dial it. All homes use the same private addresses.
func (h *Host) BehindNAT() *Host {
	h.t.Helper()
	const subnet, gateway = "192.168.1", "192.168.1.254"
	inner := NewLAN(h.t, subnet, 1)[0]
	inner.lan.IP(fmt.Sprint("link add uplink type veth peer name inside netns ", h.thread), "link set uplink master switch up")
	h.IP("addr add "+gateway+"/24 dev inside", "link set inside up")
	h.setNetSysctl("ipv4/ip_forward", 1)
	h.addFirewallChain("nat hook postrouting priority 100", "oifname eth0 masquerade random")
	h.addFirewallChain("filter hook input priority 0", "iifname eth0 drop")
	inner.IP("route add default via " + gateway)
	return inner
}
