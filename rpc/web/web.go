// Package web contains the web page that a node serves. The page shows how many confirmations each payment has on
// every node, now and in the past.
//
// The sources are in /web (TypeScript, Preact). `make web-build` builds them into dist, which is committed and
// embedded in the program, so that building the program does not require npm. The page only connects to its own node,
// through JSON-RPC and /events, and also works offline.
package web

import (
	"cmp"
	"embed"
	"io/fs"
	"net/http"
	"path"
	"strings"
)

//go:embed dist
var dist embed.FS

// Policy is the Content-Security-Policy of the page. It forbids content from other servers, inline scripts and
// styles, and embedding the page in a frame. It allows WebAssembly, for the simulator.
const Policy = "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'; object-src 'none'; base-uri 'none'; " +
	"form-action 'self'; frame-ancestors 'none'"

// Content types by file name extension. They are listed here because the operating system's table is wrong on some
// systems.
var types = map[string]string{
	".html": "text/html; charset=utf-8", ".js": "text/javascript; charset=utf-8", ".css": "text/css; charset=utf-8", ".svg": "image/svg+xml",
	".json": "application/json", ".wasm": "application/wasm",
}

// Handler serves the page at / and its other files under /assets/.
func Handler() http.Handler {
	files, err := read()
	if err != nil {
		panic(err) // cannot happen, because the files are embedded in the program
	}
	return Static(files)
}

// read returns the built files that a server sends, by name.
func read() (map[string][]byte, error) {
	files := map[string][]byte{}
	err := fs.WalkDir(dist, "dist", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || name == "dist/startup.js" {
			return err
		}
		files[strings.TrimPrefix(name, "dist/")], err = dist.ReadFile(name)
		return err
	})
	return files, err
}

// Static serves the given files under their names, and index.html also at /.
func Static(files map[string][]byte) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name := cmp.Or(strings.TrimPrefix(r.URL.Path, "/"), "index.html")
		raw, found := files[name]
		if !found {
			http.NotFound(w, r)
			return
		}
		h := w.Header()
		h.Set("Content-Type", cmp.Or(types[path.Ext(name)], "application/octet-stream"))
		h.Set("Cache-Control", "no-cache")
		if strings.HasPrefix(name, "assets/") { // the names of these files contain a hash of the content, so the content never changes
			h.Set("Cache-Control", "private, max-age=31536000, immutable")
		}
		_, _ = w.Write(raw) // an error means that the client has disconnected
	})
}

// SessionCookie returns the cookie in which a browser keeps the token of a page's link. It is lax, because a strict
// cookie would be missing if the user follows the link from another site. Browsers still send it only when they open
// the page, and not with the calls, forms or frames of another site.
func SessionCookie(name, token string) *http.Cookie {
	return &http.Cookie{Name: name, Value: token, Path: "/", HttpOnly: true, SameSite: http.SameSiteLaxMode}
}

// Guard sets HTTP headers that isolate the page from other sites. In particular, the browser must not send the page's
// address as a referrer, because the link that opens the page contains a token.
func Guard(h http.Header) {
	h.Set("Content-Security-Policy", Policy)
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("X-Frame-Options", "DENY")
	h.Set("Cross-Origin-Opener-Policy", "same-origin")
	h.Set("Cross-Origin-Resource-Policy", "same-origin")
}
