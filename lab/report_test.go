package lab

import (
	"context"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cairn/lab/scenario"
	"cairn/test/testfile"
)

// After a run, the page of the lab is replaced by the report, for browsers that have opened the page's link.
func TestReportIsServedInsteadOfLivePageAfterRun(t *testing.T) {
	r := serveLab(t)
	s, err := scenario.Parse("nodes ann ben\nuntil 60s\n")
	if err != nil {
		t.Fatal(err)
	}
	r.playing = newLiveScenario(r.Lab, s, time.Now())
	stranger, page := &browser{t: t, base: "http://" + r.Control.Addr}, openPage(t, r)
	file := filepath.Join(t.TempDir(), "report.html")
	testfile.Write(t, file, "<p>all claims passed")
	ctx, cancel := context.WithCancel(t.Context())
	shown := make(chan error)
	go func() { shown <- r.ShowReport(ctx, file, "~/a b/report.html") }()
	for {
		if _, network := page.fetch(http.MethodGet, "/network", ""); strings.Contains(network, `"report":"~/a b/report.html"`) {
			break
		}
	}
	resp, _ := page.fetch(http.MethodGet, pageView, "")
	if to := resp.Header.Get("Location"); resp.StatusCode != http.StatusSeeOther || to != "/?lab&report=~%2Fa+b%2Freport.html" {
		t.Fatalf("the page: %s to %q", resp.Status, to)
	}
	resp, text := page.fetch(http.MethodGet, resp.Header.Get("Location"), "")
	if text != "<p>all claims passed" || resp.Header.Get("Content-Security-Policy") != "" {
		t.Errorf("the report: %q, %v", text, resp.Header)
	}
	if resp, _ := stranger.fetch(http.MethodGet, pageView, ""); resp.StatusCode != http.StatusUnauthorized {
		t.Errorf("without the link: %s", resp.Status)
	}
	cancel()
	<-shown // an error or nil, depending on whether a connection was still open
}
