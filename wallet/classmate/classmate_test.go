package classmate

import (
	"maps"
	"strings"
	"testing"
)

func example() Class {
	return Class{
		{ID: "node-11111111", Name: "rosa", Address: "r", Self: true},
		{ID: "node-22222222", Name: "sam", Address: "s"},
		{ID: "node-33333333", Name: "Sam"},
		{ID: "node-44444444", Name: "zoe\u0308", Address: "z"},
		{ID: "node-a5555555", Name: "all", Address: "shared"},
		{ID: "node-66666666", Name: "a5555555", Address: "shared"},
		{ID: "node-77777777", Name: "node-a5555555", Address: "r"},
		{ID: "node-88888888", Name: "k m; rm"},
		{ID: "node-99999999", Name: "label"},
		{ID: "node-00000000"},
		{ID: "node-AAAAAAAA", Name: "Ana Maria"},
		{ID: "node-BBBBBBBB", Name: "Jo Ann"},
		{ID: "node-CCCCCCCC", Name: "joann"},
	}
}

func TestFind(t *testing.T) {
	for word, want := range map[string]string{
		"ROSA": "1", "sam": "23", "zoë": "4", "km;rm": "8", "": "", "kim": "",
		"22222222": "2", "…22222222": "2", "...22222222": "2", "-22222222": "2", "2222222": "",
		"a5555555": "56", "node-a5555555": "5",
	} {
		got := ""
		for _, n := range example().Find(word) {
			got += n.ID[len(n.ID)-1:]
		}
		if got != want {
			t.Errorf("%q fits %q, want %q", word, got, want)
		}
	}
}

func TestIsNameTaken(t *testing.T) {
	class, got := example(), ""
	for _, n := range class {
		if class.IsNameTaken(&n) {
			got += n.ID[len(n.ID)-1:]
		}
	}
	if got != "236BC" {
		t.Errorf("the names of %s are taken", got)
	}
}

func TestSetPayeesGivesEachNodeItsOwnWord(t *testing.T) {
	class := example()
	class.SetPayees(func(word string) bool { return word == "peer:label" })
	want := strings.Fields("rosa 22222222 33333333 zoe\u0308 node-a5555555 66666666 77777777 88888888 99999999 00000000 " +
		"AnaMaria BBBBBBBB CCCCCCCC")
	for i, n := range class {
		word, _ := CutPrefix(n.Payee)
		if found := class.Find(word); n.Payee != Prefix+want[i] || len(found) != 1 || found[0].ID != n.ID {
			t.Errorf("%s is paid as %s, which fits %v; want %s", n.ID, n.Payee, found, want[i])
		}
	}
	if got := class.PayeesByAddress(); !maps.Equal(got, map[string]string{"s": "peer:22222222", "z": "peer:zoe\u0308"}) {
		t.Errorf("the names of addresses are %v", got)
	}
}

func TestNamesByAddressPrefersPresentNodes(t *testing.T) {
	noLabel := func(string) bool { return false }
	class := Class{{ID: "node-11111111", Name: "rosa", Address: "r", Self: true}, {ID: "node-22222222", Name: "sam", Address: "s"}}
	class.SetPayees(noLabel)
	got := class.NamesByAddress(Class{
		{ID: "node-33333333", Name: "ann", Address: "a"},
		{ID: "node-44444444", Name: "Sam", Address: "b"},
		{ID: "node-55555555", Name: "kim", Address: "s"},
		{ID: "node-66666666", Name: "joe", Address: "r"},
	}, noLabel)
	if want := map[string]string{"s": "peer:sam", "a": "peer:ann", "b": "peer:44444444"}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
