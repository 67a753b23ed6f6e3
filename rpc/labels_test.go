package rpc

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
)

func TestTransferOf(t *testing.T) {
	var file struct {
		Labels map[string]string
		Change []string
		Cases  []struct {
			Name     string
			From     []string
			To       [][2]json.RawMessage
			Transfer Transfer
		}
	}
	decode := func(raw []byte, into any) {
		if err := json.Unmarshal(raw, into); err != nil {
			t.Fatal(err)
		}
	}
	decode(must(os.ReadFile("testdata/transfers.json")), &file)
	for _, c := range file.Cases {
		tx := &Tx{Outputs: make([]Output, len(c.To))}
		for _, address := range c.From {
			tx.Inputs = append(tx.Inputs, Input{Address: address, Label: file.Labels[address]})
		}
		for i, to := range c.To {
			o := &tx.Outputs[i]
			decode(to[0], &o.Script.Address)
			decode(to[1], &o.Value)
			o.Label, o.Change = file.Labels[o.Script.Address], slices.Contains(file.Change, o.Script.Address)
		}
		if got := transferOf(tx); !reflect.DeepEqual(*got, c.Transfer) {
			t.Errorf("%s: got %+v, want %+v", c.Name, *got, c.Transfer)
		}
	}
}

type labellingNode struct {
	Node
	labels map[string]Label
}

func (n labellingNode) ReportingTo(func(error)) Node    { return n }
func (n labellingNode) AddressLabels() map[string]Label { return n.labels }

func TestLabelsNeedThePassword(t *testing.T) {
	w := newFakeNode(t)
	b := w.backend()
	b.Node = labellingNode{b.Node, map[string]Label{w.p.FormatAddress(w.paid.Inputs[0].Owner): {Name: "Rosa\x1b"}}}
	s := serveBackend(t, b)
	tx := get[Tx](t, s, "getrawtransaction", w.paid.ID(), 1)
	call := func(method string, id any) string {
		return fmt.Sprintf(`{"id":1,"method":%q,"params":["%v",2]}`, method, id)
	}
	name := string(marshal(Clean("Rosa\x1b")))
	checkPost(t, s, call("getrawtransaction", tx.ID), http.StatusOK, `"transfer":{"from":`+name)
	checkPost(t, s, call("getblock", tx.Block), http.StatusOK, `"label":`+name)
	for _, path := range []string{"tx/" + tx.ID.String(), "block/" + tx.Block.String()} {
		_, body := fetch(t, http.MethodGet, "http://"+s.Addr()+"/rest/"+path+".json", "")
		if !strings.Contains(body, tx.Inputs[0].Address) || strings.Contains(body, "Rosa") {
			t.Errorf("/rest/%s must contain the address without its label: %s", path, body)
		}
	}
}

func TestLabelsOfNodesLeaveTransferUnchanged(t *testing.T) {
	w := newFakeNode(t)
	b, payer := w.backend(), w.p.FormatAddress(w.paid.Inputs[0].Owner)
	b.Node = labellingNode{b.Node, map[string]Label{payer: {Node: "ben"}}}
	s, call := serveBackend(t, b), fmt.Sprintf(`{"id":1,"method":"getrawtransaction","params":["%v",1]}`, w.paid.ID())
	checkPost(t, s, call, http.StatusOK, `"transfer":{"from":"`+partyName("", payer))
	checkPost(t, s, call, http.StatusOK, `"node_names":{"`+payer+`":"ben"},"named_transfer":{"from":"ben"`)
}

func TestNamedTransferOmitsChangeOfNodeThatPaysItself(t *testing.T) {
	labels := map[string]Label{"first": {Node: "ben"}, "change": {Node: "ben", Change: true}}
	tx := &Tx{
		Inputs:    []Input{{Address: "first"}},
		Outputs:   []Output{{Value: 1, Script: Script{Address: "change"}}, {Value: 4, Script: Script{Address: "first"}}},
		NodeNames: map[string]string{"first": "ben", "change": "ben"},
	}
	got := namedTransferOf(tx, labels, nil, nil)
	if got.From != "ben" || !slices.Equal(got.To, []string{"ben"}) || got.Amount != 4 || got.AtMost {
		t.Errorf("got %+v", got)
	}
}
