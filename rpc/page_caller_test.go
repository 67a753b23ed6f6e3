package rpc

import (
	"net/http"
	"strings"
	"testing"
)

func TestWebPageMayCallOnlyAllowedMethods(t *testing.T) {
	s, _ := servePage(t)
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	ask := func(auth Auth, method string) (string, error) {
		answer, err := CallAsPage(t.Context(), client, s.Addr(), auth, []byte(`{"jsonrpc":"2.0","id":1,"method":"`+method+`"}`))
		return string(answer), err
	}
	owner := Cookie(s.cookie.path)
	if answer, err := ask(owner, "getstatus"); err != nil || !strings.Contains(answer, `"height"`) {
		t.Errorf("getstatus: %s, %v", answer, err)
	}
	if answer, err := ask(owner, "stop"); err != nil || !strings.Contains(answer, "must not call stop") {
		t.Errorf("stop: %s, %v", answer, err)
	}
	if answer, err := ask(Password("somebody", "guess"), "getstatus"); err == nil {
		t.Errorf("a stranger hears %s", answer)
	}
}
