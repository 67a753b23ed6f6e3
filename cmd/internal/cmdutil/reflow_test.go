package cmdutil

import "testing"

func TestReflowWrapsProseAndListsButNoExample(t *testing.T) {
	const text = `Runs a node until Ctrl-C. With --mine, it pays the rewards to your wallet, also if you
create the wallet later.

Examples:
  cairn node --network test --discover none --peer 192.0.2.1:19421

Commands:
  finality     Set up validators, whose votes make blocks final, and check evidence
      --db-cache MB     MB of index updates to cache in memory: more makes sync faster
`
	const want = `Runs a node until Ctrl-C. With --mine, it pays the rewards
to your wallet, also if you create the wallet later.

Examples:
  cairn node --network test --discover none --peer 192.0.2.1:19421

Commands:
  finality     Set up validators, whose votes make blocks
               final, and check evidence
      --db-cache MB     MB of index updates to cache in
                        memory: more makes sync faster
`
	if got := reflow(text, 60); got != want {
		t.Error(got)
	}
}
