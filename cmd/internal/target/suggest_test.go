package target_test

import (
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/target"
)

func TestCompleteAddsWhatTheShellLacks(t *testing.T) {
	h := newHomeWithNodes(t)
	for _, c := range []struct {
		settings, line string
		shell          target.Shell
		added          string
	}{
		{"", "cairn status", target.OtherShell, ""},
		{"--node=cat", "cairn status", target.SameShell, " --node cat"},
		{"--data-dir=" + cat, "cairn status", target.SameShell, " --node cat"},
		{"--data-dir=new --network=regtest", "cairn status", target.SameShell, " --network regtest --data-dir ~/new"},
		{"$network=regtest", "cairn status", target.SameShell, ""},
		{"$network=regtest", "cairn status", target.OtherShell, " --network regtest"},
		{"file:network=regtest", "cairn status", target.OtherShell, ""},
		{"$data-dir=shop", "cairn status", target.SameShell, " --data-dir ~/shop"},
		{"--wallet=till.json", "cairn wallet balance", target.SameShell, " --wallet ~/till.json"},
		{"--wallet=till.json", "cairn wallet balance --wallet other.json", target.SameShell, ""},
		{"--node=cat", "cairn status --node ben", target.SameShell, ""},
		{"--node=cat", "cairn help tutorial", target.SameShell, ""},
		{"--data-dir=shop", "cairn lab up", target.SameShell, ""},
	} {
		s := target.Suggestion{Line: c.line, Shell: c.shell, HasFlag: func(string) bool { return true }}
		h.expect(c.settings, h.resolve(c.settings).Complete(s), nil, c.line+c.added)
	}
}

func TestNodeCommandUsesNameOnlyIfItIsUnique(t *testing.T) {
	h := newHomeWithNodes(t)
	h.stopped(devHome, chain.Dev())
	command := func(verb, dir string) string { return target.NodeCommand(verb, localnode.At(dir)) }
	h.expect("ben", command("stop", ben), nil, "cairn node stop ben")
	h.expect("a folder elsewhere", command("stop", "shop"), nil, "cairn node stop --data-dir ~/shop")
	h.expect("the only home", command("stop", devHome), nil, "cairn node stop home")
	h.expect("a deletion", command("reset", devHome), nil, "cairn node reset --data-dir ~/.cairn/dev")
	h.stopped(regtestHome, chain.Regtest())
	h.expect("one of two homes", command("stop", devHome), nil, "cairn node stop --data-dir ~/.cairn/dev")
}

func TestLabFlagNamesOnlyUnusualFolders(t *testing.T) {
	h := newHome(t)
	h.expect("the usual lab", target.LabFlag(h.path(usualLab)), nil, "")
	h.expect("another lab", target.LabFlag("course"), nil, " --dir ~/course")
}
