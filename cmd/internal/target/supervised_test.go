package target_test

import (
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/target"
	"cairn/internal/datadir"
)

func TestAdviceBesideServiceNamesSystemctl(t *testing.T) {
	h := newHome(t)
	h.stopped(ben, chain.Dev())
	h.writeJSON(ben, datadir.LastStart, localnode.Start{Service: localnode.Service{Unit: "coin", User: true}})
	h.writeJSON("new", datadir.LastStart, localnode.Start{Service: localnode.Service{Unit: "cairn"}})
	for got, want := range map[string]string{
		h.resolve("--node=ben").UnreachableAdvice(): "start the service with `systemctl --user start coin`; " +
			"`journalctl --user -u coin` shows its log; if the service no longer exists, run `cairn node start ben`",
		h.resolve("--data-dir=new").UnreachableAdvice(): "start the service with `sudo systemctl start cairn`; " +
			"`sudo journalctl -u cairn` shows its log",
		h.resolve("--data-dir=new").StartCommand():       "sudo systemctl start cairn",
		target.RestartCommand(localnode.At(h.path(ben))): "systemctl --user restart coin",
		target.RejoinAdvice(localnode.At("new")): "if the inviter has a new address or a new network, ask for the new code, and " +
			"set --join CODE with `sudo systemctl edit cairn`, and then run `sudo systemctl restart cairn`",
	} {
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
