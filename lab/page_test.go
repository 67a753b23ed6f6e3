package lab

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cairn/internal/datadir"
	"cairn/lab/links"
	"cairn/lab/scenario"
	"cairn/test/testenv"
	"cairn/test/testfile"
)

// browser is an HTTP client with the cookies of a lab's page. It does not follow redirects.
type browser struct {
	t       *testing.T
	base    string
	cookies []*http.Cookie
}

func (b *browser) fetch(method, path, body string, headers ...string) (*http.Response, string) {
	b.t.Helper()
	req, err := http.NewRequestWithContext(b.t.Context(), method, b.base+path, strings.NewReader(body))
	if err != nil {
		b.t.Fatal(err)
	}
	for _, c := range b.cookies {
		req.AddCookie(c)
	}
	for i := 0; i < len(headers); i += 2 {
		req.Header.Set(headers[i], headers[i+1])
	}
	resp, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(req)
	if err != nil {
		b.t.Fatal(err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		b.t.Fatal(err)
	}
	return resp, string(text)
}

// serveLab serves the page of a lab with two nodes. One echoes the body of every call, the other is not
// running.
func serveLab(t *testing.T) *Running {
	t.Helper()
	for _, timeout := range []*time.Duration{&nodePatience, &viewerAway, &reportPatience} {
		setTimeout(t, timeout, time.Minute)
	}
	l := plan(t, t.TempDir(), 2)
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) { _, _ = io.Copy(w, req.Body) }))
	t.Cleanup(node.Close)
	l.Nodes[0].RPC = node.Listener.Addr().String()
	testfile.Write(t, filepath.Join(l.Nodes[0].Dir, datadir.Cookie), "__cookie__:secret")
	record, err := os.Create(filepath.Join(l.Dir, HistoryFile))
	if err != nil {
		t.Fatal(err)
	}
	purses, err := l.openPurses()
	if err != nil {
		t.Fatal(err)
	}
	r := &Running{
		Lab: l, purses: purses, summary: newLiveSummary(l.Nodes), fabric: links.New(2, 0, 0, 0),
		ports: map[[2]int]int{{1, 0}: 1, {0, 1}: 2}, procs: make([]*process, 2), record: record,
	}
	r.lost, r.skew = map[[2]int]int64{}, map[int]time.Duration{}
	if r.control, err = r.startControlServer(); err != nil {
		t.Fatal(err)
	}
	downAtEnd(t, r)
	return r
}

func openPage(t *testing.T, r *Running) *browser {
	t.Helper()
	b := &browser{t: t, base: "http://" + r.Control.Addr}
	resp, _ := b.fetch(http.MethodGet, strings.TrimPrefix(r.PageLink(), b.base), "")
	if b.cookies = resp.Cookies(); resp.StatusCode != http.StatusSeeOther || len(b.cookies) != 1 || !b.cookies[0].HttpOnly {
		t.Fatalf("the link: %s, cookies %v", resp.Status, b.cookies)
	}
	if resp, text := b.fetch(http.MethodGet, resp.Header.Get("Location"), ""); resp.StatusCode != http.StatusOK ||
		!strings.Contains(text, "<html") {
		t.Fatalf("the page: %s", resp.Status)
	}
	return b
}

func TestWebPageRejectsUnauthorisedRequests(t *testing.T) {
	r := serveLab(t)
	stranger, page := &browser{t: t, base: "http://" + r.Control.Addr}, openPage(t, r)
	if strings.Contains(r.PageLink(), r.Control.Token) {
		t.Error("the link contains the token that can shut down the lab")
	}
	if _, text := stranger.fetch("GET", pageView, ""); !strings.Contains(text, "into the address bar") {
		t.Errorf("the refusal does not say to paste the link: %s", text)
	}
	for _, c := range []struct{ method, path, body string }{
		{"GET", "/", ""},
		{"GET", "/?lab", ""},
		{"GET", "/?token=guess", ""},
		{"GET", "/network", ""},
		{"POST", "/ask", "{}"},
		{"POST", "/payment-name", ""},
		{"POST", "/do", "heal"},
		{"POST", "/down", ""},
	} {
		if resp, _ := stranger.fetch(c.method, c.path, c.body, pageHeader, "1"); resp.StatusCode != http.StatusUnauthorized {
			t.Errorf("%s %s without the cookie: %s", c.method, c.path, resp.Status)
		}
		if c.method != "POST" {
			continue
		}
		if resp, _ := page.fetch(c.method, c.path, c.body); resp.StatusCode != http.StatusUnauthorized {
			t.Errorf("%s %s by a form: %s", c.method, c.path, resp.Status)
		}
		if resp, _ := page.fetch(c.method, c.path, c.body, pageHeader, "1", "Sec-Fetch-Site",
			"same-site"); resp.StatusCode != http.StatusForbidden {
			t.Errorf("%s %s from a page on another port: %s", c.method, c.path, resp.Status)
		}
	}
	if resp, _ := page.fetch("POST", "/down", "", pageHeader, "1"); resp.StatusCode != http.StatusUnauthorized {
		t.Errorf("the page can shut down the lab: %s", resp.Status)
	}
}

func TestWebPageCanQueryNodesAndPartitionNetwork(t *testing.T) {
	testenv.SkipIfShort(t)
	r := serveLab(t)
	page := openPage(t, r)
	if _, text := page.fetch("POST", "/ask", `{"node1":[1,"a"],"node2":[2],"node9":[3]}`, pageHeader,
		"1"); strings.TrimSpace(text) != `{"node1":[1,"a"]}` {
		t.Errorf("answers with one of two nodes running: %s", text)
	}
	if resp, text := page.fetch("POST", "/do", "cut node2", pageHeader, "1"); resp.StatusCode != http.StatusNoContent {
		t.Fatalf("cut node2: %s: %s", resp.Status, text)
	}
	_, text := page.fetch("GET", "/network", "")
	for _, want := range []string{
		`"links":[[0,1],[1,0]]`,
		`{"from":"node1","to":"node2","cut":true,"slow_ms":0,"lost_percent":0}`, `"down":["node1","node2"]`,
	} {
		if !strings.Contains(text, want) {
			t.Errorf("no %s in %s", want, text)
		}
	}
	long := "turn node1 following" + strings.Repeat(" 0 w m /", 2000) + " 1 w"
	if _, text := page.fetch("POST", "/do", long, pageHeader, "1"); !strings.Contains(text, "the row for a lead of 0") {
		t.Errorf("a long strategy: %s", text)
	}
	if resp, text := page.fetch("POST", "/do", "cut node7", pageHeader, "1"); resp.StatusCode != http.StatusUnprocessableEntity ||
		!strings.Contains(text, "node7") {
		t.Errorf("cut node7: %s: %s", resp.Status, text)
	}
}

func TestWebPageNeverGetsPaymentNameTwice(t *testing.T) {
	r := serveLab(t)
	r.made = []*scenario.Payment{{Name: "P7"}, {Name: "LETTER"}}
	for _, want := range []string{`"P8"`, `"P9"`} {
		if _, text := openPage(t, r).fetch("POST", "/payment-name", "", pageHeader, "1"); strings.TrimSpace(text) != want {
			t.Errorf("a tab gets the name %s, want %s", text, want)
		}
	}
}

// flushWatcher records whether the lab was asked to shut down before the response was sent.
type flushWatcher struct {
	*httptest.ResponseRecorder
	r     *Running
	early bool
}

func (w *flushWatcher) Flush() {
	w.early = len(w.r.control.down) > 0
	w.ResponseRecorder.Flush()
}

// A shutdown closes all connections, so the request for it is answered first.
func TestShutdownRequestIsAnsweredBeforeConnectionsClose(t *testing.T) {
	r := serveLab(t)
	req := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/down", nil)
	req.Header.Set("Authorization", "Bearer "+r.Control.Token)
	w := &flushWatcher{ResponseRecorder: httptest.NewRecorder(), r: r}
	r.control.server.Handler.ServeHTTP(w, req)
	if w.Code != http.StatusNoContent || !w.Flushed || w.early || len(r.control.down) != 1 {
		t.Errorf("code %d, sent %v, shut down before %v, shutdown requests %d", w.Code, w.Flushed, w.early, len(r.control.down))
	}
}
