package lab

import (
	"context"
	"net/http"
	"net/url"
	"os"
	"time"
)

// When a run has ended, its report replaces the page of the lab. The report contains the run's data, so that it works
// without a server: once all open pages have loaded it, the process that ran the lab can exit.
var (
	// If no request arrives for viewerAway, the lab assumes that no browser shows the page; even a page in a background
	// tab makes one request per second, unless the machine is busy.
	viewerAway     = 5 * time.Second
	reportPatience = 10 * time.Second // maximum time to wait for browsers to load the report
)

const reportQuery = "report" // query parameter of the page's URL that contains the path of the report file

// runReport is the report that replaces the lab's page.
type runReport struct {
	path string // path of the report file as shown to the user, such as ~/.cairn/lab/report.html
	html []byte
}

// ShowReport serves the given report file at the address of the lab's page. Open pages load the report automatically.
// ShowReport returns once they have done so, after at most 10 seconds. If no page is open, it returns immediately.
// The parameter path is the file's path as shown to the user, such as ~/.cairn/lab/report.html.
func (r *Running) ShowReport(ctx context.Context, file, path string) error {
	html, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	p := r.control.page
	p.report.Store(&runReport{path, html})
	ctx, cancel := context.WithTimeout(ctx, reportPatience)
	defer cancel()
	for {
		wait := time.Until(time.UnixMilli(p.asked.Load()).Add(viewerAway))
		if wait <= 0 || ctx.Err() != nil {
			return r.control.server.Shutdown(ctx) // Shutdown waits for requests in progress, so that no browser receives half a report
		}
		select {
		case <-ctx.Done():
		case <-time.After(wait):
		}
	}
}

// serve sends the report. It first redirects the browser to a URL that contains the path of the report file, so that
// the address bar still shows the path after the server has exited.
func (r *runReport) serve(w http.ResponseWriter, req *http.Request) {
	if query := req.URL.Query(); query.Get(reportQuery) != r.path {
		http.Redirect(w, req, pageView+"&"+reportQuery+"="+url.QueryEscape(r.path), http.StatusSeeOther)
		return
	}
	w.Header().Del("Content-Security-Policy") // the report contains its own policy, which permits its inline script
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	_, _ = w.Write(r.html) // an error means that the browser has disconnected
}
