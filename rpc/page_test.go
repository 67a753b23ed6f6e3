package rpc

import (
	"net/http"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"cairn/rpc/web"
)

// browser is a browser with the node's cookies. It does not follow redirects.
type browser struct {
	t       *testing.T
	base    string
	cookies []*http.Cookie
}

func (b *browser) fetch(method, path, body string, change ...func(*http.Request)) (*http.Response, string) {
	b.t.Helper()
	addCookies := func(r *http.Request) {
		for _, c := range b.cookies {
			r.AddCookie(c)
		}
	}
	return fetch(b.t, method, b.base+path, body, slices.Insert(change, 0, addCookies)...)
}

// servePage starts a server and returns the link to its web page.
func servePage(t *testing.T) (s *Server, link string) {
	t.Helper()
	b := newFakeNode(t).backend()
	b.Events = NewFeed()
	s = serveBackend(t, b, func(c *Config) { c.User, c.Password = "", "" })
	link, err := PageLink(s.Addr(), Cookie(s.cfg.Cookie))
	if err != nil {
		t.Fatal(err)
	}
	return s, link
}

// enter opens the link.
func enter(t *testing.T, s *Server, link string) *browser {
	t.Helper()
	v := &browser{t: t, base: "http://" + s.Addr()}
	answer, _ := v.fetch(http.MethodGet, strings.TrimPrefix(link, v.base), "")
	if answer.StatusCode != http.StatusSeeOther || answer.Header.Get("Location") != "/" {
		t.Fatalf("the link: status %d to %q", answer.StatusCode, answer.Header.Get("Location"))
	}
	v.cookies = answer.Cookies()
	if len(v.cookies) != 1 || !v.cookies[0].HttpOnly || v.cookies[0].SameSite != http.SameSiteLaxMode {
		t.Fatalf("cookies: %+v", v.cookies)
	}
	return v
}

func fromItself(r *http.Request) {
	r.Header.Set(pageHeader, "1")
	r.Header.Set("Content-Type", "application/json")
}

const countCall = `{"jsonrpc":"2.0","id":1,"method":"getstatus"}`

func TestWebPageRequiresAccessToken(t *testing.T) {
	s, link := servePage(t)
	stranger := &browser{t: t, base: "http://" + s.Addr()}
	for _, path := range []string{"/", "/?token=", "/?token=guess", "/assets/x.js", "/events", "/index.html"} {
		if answer, text := stranger.fetch(http.MethodGet, path, ""); answer.StatusCode/100 == 2 || strings.Contains(text, "<html") {
			t.Errorf("a stranger's GET %s: status %d", path, answer.StatusCode)
		}
	}
	if _, text := stranger.fetch(http.MethodGet, "/", ""); !strings.Contains(text, "into the address bar") {
		t.Errorf("the refusal does not say to paste the link: %s", text)
	}
	if answer, _ := stranger.fetch(http.MethodPost, "/", countCall, fromItself); answer.StatusCode != http.StatusUnauthorized {
		t.Errorf("a stranger's call: status %d", answer.StatusCode)
	}
	if answer, text := stranger.fetch(http.MethodGet, "/healthz", ""); answer.StatusCode != http.StatusOK || !strings.Contains(text, "ok") {
		t.Errorf("healthz: status %d, %s", answer.StatusCode, text)
	}
	other, _ := servePage(t)
	u, _ := url.Parse(link)
	elsewhere := &browser{t: t, base: "http://" + other.Addr()}
	if answer, _ := elsewhere.fetch(http.MethodGet, "/?"+u.RawQuery, ""); answer.StatusCode != http.StatusUnauthorized {
		t.Errorf("another node takes the link: status %d", answer.StatusCode)
	}
	if strings.Contains(link, cookieUser) || strings.Contains(link, s.cookie.text[len(cookieUser)+1:]) {
		t.Error("the link tells the cookie's secret")
	}
}

func TestWebPageLinkOfLastingUserEndsWithTheServer(t *testing.T) {
	start := func(change func(*Config)) (*Server, string) {
		s := serve(t, newFakeNode(t), change)
		link, err := Dial(s.Addr(), Password(s.cfg.User, s.cfg.Password)).PageLink(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return s, link
	}
	for name, change := range map[string]func(*Config){"with": func(*Config) {}, "without": func(c *Config) { c.Cookie = "" }} {
		first, link := start(change)
		if _, text := enter(t, first, link).fetch(http.MethodPost, "/", countCall, fromItself); !strings.Contains(text, `"height"`) {
			t.Errorf("%s a cookie file, a call of the page: %s", name, text)
		}
		next, _ := start(change)
		v := &browser{t: t, base: "http://" + next.Addr()}
		_, earlier, _ := strings.Cut(link, "token=")
		for _, token := range []string{earlier, pageToken(next.cfg.Password)} {
			if answer, _ := v.fetch(http.MethodGet, "/?token="+token, ""); answer.StatusCode != http.StatusUnauthorized {
				t.Errorf("%s a cookie file, the next start takes the token %s: status %d", name, token, answer.StatusCode)
			}
		}
		if link, err := Dial(next.Addr(), Password(next.cfg.User, "wrong")).PageLink(t.Context()); err == nil {
			t.Errorf("a wrong password gets %s", link)
		}
	}
}

func TestWebPageWithoutTokenSaysWhereLinksAre(t *testing.T) {
	s, _ := servePage(t)
	stranger := &browser{t: t, base: "http://" + s.Addr()}
	_, text := stranger.fetch(http.MethodGet, "/", "")
	for _, command := range []string{"`cairn node list`", "`cairn lab status`"} {
		if !strings.Contains(text, command) {
			t.Errorf("the refusal lacks %s: %s", command, text)
		}
	}
}

// A browser sends a host's cookies to all its ports. A node on the browser's computer may listen on the same port as
// the node behind the tunnel, so the tunnelled page must not replace the cookie for that port.
func TestWebPageBehindTunnelKeepsCookieOfLocalNode(t *testing.T) {
	s, link := servePage(t)
	local := enter(t, s, link).cookies[0]
	local.Value = "token-of-the-local-node"
	for _, host := range []string{"127.0.0.1:1", "[::1]:1", "localhost"} {
		tunnel := func(r *http.Request) { r.Host = host }
		v := &browser{t: t, base: "http://" + s.Addr(), cookies: []*http.Cookie{local}}
		answer, _ := v.fetch(http.MethodGet, strings.TrimPrefix(link, v.base), "", tunnel)
		set := answer.Cookies()
		if len(set) != 1 || set[0].Name == local.Name {
			t.Fatalf("%s sets the cookies %v, want one that is not called %s", host, set, local.Name)
		}
		v.cookies = append(v.cookies, set[0])
		if answer, _ := v.fetch(http.MethodGet, "/", "", tunnel); answer.StatusCode != http.StatusOK {
			t.Errorf("the page at %s: status %d", host, answer.StatusCode)
		}
		if _, text := v.fetch(http.MethodPost, "/", countCall, tunnel, fromItself); !strings.Contains(text, `"height"`) {
			t.Errorf("a call to %s: %s", host, text)
		}
	}
}

// A lab's page calls its nodes with this cookie, and they may run another release.
func TestWebPageCookieIsNamedAfterPort(t *testing.T) {
	s, link := servePage(t)
	_, port, _ := strings.Cut(s.Addr(), ":")
	equal(t, "the cookie's name", enter(t, s, link).cookies[0].Name, "cairn-page-"+port)
}

// If a page stays open after the node has restarted, the browser does not ask for a
// password. Programs and directly opened pages such as /metrics get a password challenge.
func TestWebPageGetsNoPasswordChallenge(t *testing.T) {
	s, _ := servePage(t)
	v := &browser{t: t, base: "http://" + s.Addr()}
	mode := func(mode string) func(*http.Request) {
		return func(r *http.Request) { r.Header.Set("Sec-Fetch-Mode", mode) }
	}
	const basic = `Basic realm="jsonrpc"`
	for what, c := range map[string]struct {
		method, path, want string
		change             func(*http.Request)
	}{
		"a call":             {http.MethodPost, "/", pageChallenge, fromItself},
		"events":             {http.MethodGet, "/events", pageChallenge, mode("cors")},
		"the page":           {http.MethodGet, "/", pageChallenge, mode("navigate")},
		"events in a tab":    {http.MethodGet, "/events", basic, mode("navigate")},
		"a program":          {http.MethodPost, "/", basic, unchanged},
		"a program's events": {http.MethodGet, "/events", basic, unchanged},
	} {
		answer, _ := v.fetch(c.method, c.path, countCall, c.change)
		if got := answer.Header.Get("WWW-Authenticate"); answer.StatusCode != http.StatusUnauthorized || got != c.want {
			t.Errorf("%s: status %d, %s", what, answer.StatusCode, got)
		}
	}
}

func TestWebPageAssetsAreServed(t *testing.T) {
	s, link := servePage(t)
	v := enter(t, s, link)
	answer, text := v.fetch(http.MethodGet, "/", "")
	if answer.StatusCode != http.StatusOK || !strings.HasPrefix(answer.Header.Get("Content-Type"), "text/html") {
		t.Fatalf("status %d, %s", answer.StatusCode, answer.Header.Get("Content-Type"))
	}
	for name, want := range map[string]string{
		"Content-Security-Policy": web.Policy, "Referrer-Policy": "no-referrer", "X-Content-Type-Options": "nosniff", "X-Frame-Options": "DENY",
	} {
		if got := answer.Header.Get(name); got != want {
			t.Errorf("%s is %q", name, got)
		}
	}
	parts := regexp.MustCompile(`(?:src|href)="([^"]+)"`).FindAllStringSubmatch(text, -1)
	if len(parts) < 3 {
		t.Fatalf("the page names %d parts:\n%s", len(parts), text)
	}
	for _, part := range parts {
		if answer, _ := v.fetch(http.MethodGet, path.Join("/", part[1]), ""); answer.StatusCode != http.StatusOK {
			t.Errorf("%s: status %d", part[1], answer.StatusCode)
		}
	}
	if inline := regexp.MustCompile(`<script[^>]*>[^<]|<style|\son[a-z]+=|https?://`).FindString(text); inline != "" {
		t.Errorf("the page holds %q", inline)
	}
	for _, at := range []string{"/assets/", "/assets/../web.go", "/assets/%2e%2e/index.html", "/dist/index.html"} {
		if answer, text := v.fetch(http.MethodGet, at, ""); answer.StatusCode == http.StatusOK {
			t.Errorf("%s is served: %.80s", at, text)
		}
	}
}

func TestWebPageCallsRequireSameOrigin(t *testing.T) {
	s, link := servePage(t)
	v := enter(t, s, link)
	for what, c := range map[string]struct {
		body, want string
		status     int
		change     func(*http.Request)
	}{
		"its own":      {countCall, `"height"`, 200, fromItself},
		"a form":       {countCall, "", 401, func(r *http.Request) { r.Header.Set("Content-Type", "text/plain") }},
		"other origin": {countCall, "", 403, func(r *http.Request) { fromItself(r); r.Header.Set("Origin", "http://evil.example") }},
		"cross-site":   {countCall, "", 403, func(r *http.Request) { fromItself(r); r.Header.Set("Sec-Fetch-Site", "cross-site") }},
		"rebound":      {countCall, "", 403, func(r *http.Request) { fromItself(r); r.Host = "evil.example" }},
		"stop":         {`{"jsonrpc":"2.0","id":1,"method":"stop"}`, "must not call stop", 200, fromItself},
		"invalidate": {
			`{"jsonrpc":"2.0","id":1,"method":"invalidateblock","params":["` + strings.Repeat("0", 64) + `"]}`,
			"must not call", 200, fromItself,
		},
		"in a batch": {
			`[` + countCall + `,{"jsonrpc":"2.0","id":2,"method":"addnode","params":["x","add"]}]`,
			"must not call addnode", 200, fromItself,
		},
		"wrong password": {`{"jsonrpc":"2.0","id":1,"method":"stop"}`, "must not call stop", 200, func(r *http.Request) {
			fromItself(r)
			r.SetBasicAuth("x", "y")
		}},
		"a wrong cookie": {countCall, "", 401, func(r *http.Request) { fromItself(r); r.Header.Set("Cookie", v.cookies[0].Name+"=guess") }},
	} {
		if answer, text := v.fetch(http.MethodPost, "/", c.body, c.change); answer.StatusCode != c.status || !strings.Contains(text, c.want) {
			t.Errorf("%s: status %d, %s", what, answer.StatusCode, text)
		}
	}
	for name := range pageCalls {
		if byName[name] == nil {
			t.Errorf("the page may ask for %s, which does not exist", name)
		}
	}
}

func TestMetricsNeedThePassword(t *testing.T) {
	counted := prometheus.NewRegistry()
	things := prometheus.NewCounter(prometheus.CounterOpts{Name: "things_total", Help: "Things."})
	counted.MustRegister(things)
	things.Add(3)
	s := serve(t, newFakeNode(t), func(c *Config) { c.Cookie, c.Metrics = "", counted })
	v := &browser{t: t, base: "http://" + s.Addr()}
	if answer, text := v.fetch(http.MethodGet, "/metrics", ""); answer.StatusCode != http.StatusUnauthorized ||
		strings.Contains(text, "things") {
		t.Errorf("a stranger: status %d", answer.StatusCode)
	}
	answer, text := v.fetch(http.MethodGet, "/metrics", "", withPassword)
	if answer.StatusCode != http.StatusOK || !strings.Contains(text, "things_total 3") {
		t.Errorf("status %d: %s", answer.StatusCode, text)
	}
}
