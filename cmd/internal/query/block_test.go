package query

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/nodeclient"
	"cairn/rpc"
)

func output(address string, crn chain.Amount, label string) rpc.Output {
	return rpc.Output{Value: rpc.Amount(crn * chain.CRN), Script: rpc.Script{Address: address}, Label: label}
}

// reward returns a coinbase with the given outputs.
func reward(outputs ...rpc.Output) *rpc.Tx {
	return &rpc.Tx{ID: cmdtest.ID(fmt.Sprint(outputs)), Inputs: []rpc.Input{{Coinbase: &rpc.Hex{}}}, Outputs: outputs}
}

// answerChain gives a node a genesis block, and then one block for each list of transactions.
func answerChain(t *testing.T, f *cmdtest.FakeNode, bodies ...[]*rpc.Tx) {
	f.Answer("getrawtransaction", rpc.Errorf(rpc.NotFound, "No such transaction"))
	var previous *chain.Hash
	for height, body := range append([][]*rpc.Tx{{reward(output("founder", 1, "you"))}}, bodies...) {
		id := cmdtest.ID(fmt.Sprint("block", height))
		header := rpc.Header{Hash: id, Height: uint64(height), Confirmations: 1, Previous: previous, Time: 1_800_000_000}
		short := rpc.Block{Header: header}
		for _, tx := range body {
			short.IDs = append(short.IDs, tx.ID)
			f.AnswerFor(t, "getrawtransaction", tx.ID, tx)
		}
		earlier := f.Answers["getblock"]
		f.Answers["getblock"] = func(params []json.RawMessage) any {
			switch {
			case string(params[0]) != cmdtest.QuotedJSON(t, id):
				return earlier(params)
			case string(params[1]) == "1":
				return short
			}
			return rpc.FullBlock{Header: header, Body: body}
		}
		f.AnswerFor(t, "getblockhash", height, id)
		f.Answer("getbestblockhash", id)
		previous = &id
	}
	f.AnswerDepths("1")
}

func TestBlockCommandNamesTheMiner(t *testing.T) {
	own, offered, marked := reward(output("a", 50, "")), reward(output("b", 50, "")), reward(output("c", 50, ""))
	own.NodeNames = map[string]string{"a": "ben"}
	offered.PeerNames = map[string]string{"b": "peer:sam"}
	marked.TracedNames = map[string]string{"c": "peer:rosa"}
	miners := map[string]*rpc.Tx{
		"you": reward(output("d", 50, "you")), "ben": own, "peer:sam": offered, "peer:rosa": marked,
		"…x7k2q":                   reward(output("dcrn1qqqx7k2q", 50, "")),
		"3 addresses":              reward(output("e", 1, ""), output("f", 1, ""), output("g", 48, "")),
		rpc.Clean(cmdtest.Hostile): reward(output("h", 50, cmdtest.Hostile)),
		"?":                        reward(),
	}
	for want, coinbase := range miners {
		f := cmdtest.NewFakeNode(t)
		answerChain(t, f, []*rpc.Tx{coinbase})
		list := f.Run(t, "block")
		list.Expect(t, cmdutil.ExitOK, "BYTES  TIME                     MINER\n", "08:00:00 UTC  "+want+"\n0 ", "UTC  none\n")
		list.ExpectEscaped(t)
		f.Run(t, "block", "1").Expect(t, cmdutil.ExitOK, "\nminer   "+want+"\n")
		f.Run(t, "block", "0").Expect(t, cmdutil.ExitOK, "\nminer   none\n")
	}
}

func TestBlockListNeedsNoCoinbase(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	answerChain(t, f, []*rpc.Tx{reward(output("a", 50, "you"))})
	f.Answer("getrawtransaction", rpc.Errorf(rpc.Misc, "Block not available"))
	f.Run(t, "block", "--json").Expect(t, cmdutil.ExitOK)
	f.ExpectCalls(t, "", "getrawtransaction")
	f.Run(t, "block").Expect(t, cmdutil.ExitOK, "UTC  ?\n")
}

func TestBlockIDTreatsShortNumberAsHeight(t *testing.T) {
	const digits = "987651844"
	id, err := chain.ParseHash(strings.Repeat("a", nodeclient.IDDigits-len(digits)) + digits)
	if err != nil {
		t.Fatal(err)
	}
	f := cmdtest.NewFakeNode(t)
	f.Answer("getblockhash", rpc.Errorf(rpc.InvalidParameter, "Block height out of range"))
	f.AnswerIDs(id)
	f.Answer("getblock", rpc.FullBlock{Header: rpc.Header{Hash: id, Height: 753}})
	f.Answer("getstory", rpc.Story{Kind: rpc.KindBlock, ID: &id, Blocks: []rpc.StoryBlock{{}}})
	f.AnswerDepths("1")
	for _, command := range []string{"block", "explain"} {
		for _, height := range []string{"1844", "7651844"} {
			f.Run(t, command, height).Expect(t, cmdutil.ExitUnknown, "no block at height "+height, "write …"+height)
		}
		tooShort := f.Run(t, command, "844")
		tooShort.Expect(t, cmdutil.ExitUnknown, "no block at height 844")
		tooShort.ExpectAbsent(t, "…")
		for _, end := range []string{"…1844", "...1844", "87651844", digits} {
			f.Run(t, command, end).Expect(t, cmdutil.ExitOK, id.String())
		}
	}
}

func TestBlockCommandKeepsVerdictApartFromPayments(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	id := cmdtest.ID("stale")
	f.Answer("getblock", rpc.FullBlock{Header: rpc.Header{Hash: id, Height: 3, Confirmations: -1}, Body: []*rpc.Tx{reward(), {}}})
	for depths, want := range map[string]string{"-5": "This block is not ruled out yet: ", "-6": "This block is ruled out: "} {
		f.AnswerDepths(depths)
		r := f.Run(t, "block", id.String())
		r.Expect(t, cmdutil.ExitOK, want, "Its payments may also be in other blocks")
		r.ExpectAbsent(t, "\nnext")
	}
}
