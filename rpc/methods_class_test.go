package rpc

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
)

type classNetwork struct {
	Network
	names map[string]string
}

func (classNetwork) Classmates() []Classmate { return nil }

func (n classNetwork) PeerNames() map[string]string { return n.names }

func TestPeerNamesYieldToLabelsAndLeaveOtherFieldsUnchanged(t *testing.T) {
	w := newFakeNode(t)
	b, payer := w.backend(), w.p.FormatAddress(w.paid.Inputs[0].Owner)
	b.Network = classNetwork{b.Network, map[string]string{payer: "peer:sam"}}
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
