package rpc

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
)

type classNetwork struct {
	Network
	names   map[string]string
	offered map[chain.Address]bool
}

func (n classNetwork) OfferedAddresses() map[chain.Address]bool { return n.offered }

func (n classNetwork) ReportingTo(func(error)) Network { return n }
func (n classNetwork) OfferNames() map[string]string   { return n.names }
func (n classNetwork) PeerNames() map[string]string    { return n.names }

func TestPeerNamesYieldToLabelsAndLeaveOtherFieldsUnchanged(t *testing.T) {
	w := newFakeNode(t)
	b, payer := w.backend(), w.p.FormatAddress(w.paid.Inputs[0].Owner)
	b.Network = classNetwork{Network: b.Network, names: map[string]string{payer: "peer:sam"}}
	read := func(s *Server) Tx {
		_, answer, _ := post(t, s, fmt.Sprintf(`{"id":1,"method":"getrawtransaction","params":["%v",1]}`, w.paid.ID()))
		return fromJSON[struct{ Result Tx }](t, []byte(answer)).Result
	}
	s := serveBackend(t, b)
	tx := read(s)
	if tx.PeerTransfer == nil || tx.PeerTransfer.From != "peer:sam" {
		t.Errorf("the payer has no name in %s", marshal(tx))
	}
	if tx.Transfer.From != partyName("", payer) || tx.NamedTransfer != nil || tx.Inputs[0].Label != "" {
		t.Errorf("the name has changed other fields of %s", marshal(tx))
	}
	checkPost(t, s, fmt.Sprintf(`{"id":1,"method":"getblock","params":["%v",2]}`, tx.Block), http.StatusOK, `"peer_names":{"`+payer)
	if _, body := fetch(t, http.MethodGet, fmt.Sprintf("http://%s/rest/tx/%v.json", s.Addr(), tx.ID), ""); strings.Contains(body, "peer:") {
		t.Errorf("a request without the password gets names: %s", body)
	}
	for _, label := range []Label{{Name: "Samuel"}, {Node: "ben"}} {
		b.Node = labellingNode{b.Node, map[string]Label{payer: label}}
		if tx := read(serveBackend(t, b)); tx.PeerNames != nil || tx.PeerTransfer != nil {
			t.Errorf("with the label %v, got %s", label, marshal(tx))
		}
	}
}

// Rosa pays sam in a block. With the change, she pays the user of this node, and then sam again; both payments wait.
func TestTracedNamesFollowChangeThroughBlocksAndMempool(t *testing.T) {
	const rosa, sam, self, firstChange = 5, 3, 4, 6
	w := newFakeNode(t)
	address := func(key int) string { return w.p.FormatAddress(chaintest.Address(key)) }
	coin, owner := chaintest.Outs(w.paid, 3)[0], rosa
	var txs []*chain.Tx
	for i, payee := range []int{sam, self, sam} {
		tx := &chain.Tx{
			Inputs: []chain.Input{{Prev: coin.OutPoint, Value: coin.Value, Owner: coin.Owner}},
			Outputs: []chain.Output{
				{Value: chain.CRN, To: chaintest.Address(payee)},
				{Value: coin.Value - chain.CRN - 5000, To: chaintest.Address(firstChange + i)},
			},
		}
		chaintest.Sign(w.p, tx, chaintest.Key(owner))
		txs, coin, owner = append(txs, tx), chaintest.Outs(tx, 0)[1], firstChange+i
	}
	block := w.grow("a6", txs[0])
	for _, tx := range txs[1:] {
		if err := w.submit(tx); err != nil {
			t.Fatal(err)
		}
	}
	serve := func(labels map[string]Label) *Server {
		b := w.backend()
		b.Node = labellingNode{b.Node, labels}
		b.Network = classNetwork{
			b.Network,
			map[string]string{address(rosa): "peer:rosa", address(sam): "peer:sam"},
			map[chain.Address]bool{chaintest.Address(rosa): true, chaintest.Address(sam): true, chaintest.Address(self): true},
		}
		return serveBackend(t, b)
	}
	read := func(s *Server, method, params string) *Tx {
		_, answer, _ := post(t, s, fmt.Sprintf(`{"id":1,"method":%q,"params":[%s]}`, method, params))
		return fromJSON[struct{ Result *Tx }](t, []byte(answer)).Result
	}
	last, spent, s := fmt.Sprintf(`"%v",1`, txs[2].ID()), address(firstChange+1), serve(nil)

	tx := read(s, "getrawtransaction", last)
	if got := fmt.Sprint(*tx.FullTransfer()); got != "{peer:rosa [peer:sam] 1.00000000 false 0.00000000}" {
		t.Errorf("the transfer is %s", got)
	}
	if len(tx.PeerNames) != 1 || tx.PeerTransfer.From != partyName("", spent) {
		t.Errorf("the traced names have changed other fields of %s", marshal(tx))
	}
	for params, want := range map[string]string{"": "", ",null,true": "peer:rosa"} {
		if got := read(s, "decoderawtransaction", fmt.Sprintf(`"%x"%s`, txs[2].Bytes(), params)).NameOf(spent); got != want {
			t.Errorf("decoderawtransaction HEX%s names the payer %q", params, got)
		}
	}
	checkPost(t, s, fmt.Sprintf(`{"id":1,"method":"getblock","params":["%v",2]}`, block.ID()), http.StatusOK,
		`"traced_names":{"`+address(firstChange)+`":"peer:rosa"}`)

	for want, labels := range map[string]map[string]Label{
		"Rosalind": {address(rosa): {Name: "Rosalind"}},
		"shop":     {spent: {Name: "shop"}},
		"":         {address(rosa): {Node: "ben"}},
	} {
		if got := read(serve(labels), "getrawtransaction", last).NameOf(spent); got != want {
			t.Errorf("with the labels %v, the payer is %q", labels, got)
		}
	}
}
