package rpc

import (
	"log/slog"
	"net/http"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
)

func TestMetricsServerListensOnlyOnLoopback(t *testing.T) {
	for _, addr := range []string{"0.0.0.0:0", ":0", "192.0.2.1:0", "example.org:0", "nonsense"} {
		if s, err := ServeMetrics(addr, prometheus.NewRegistry(), slog.New(slog.DiscardHandler)); err == nil {
			s.Close()
			t.Errorf("%s was listened on", addr)
		}
	}
}

// Web pages can read no metrics, neither by DNS rebinding nor by cross-site requests.
func TestMetricsServerChecksHostAndOrigin(t *testing.T) {
	height := prometheus.NewGauge(prometheus.GaugeOpts{Name: "cairn_height", Help: "A test."})
	g := prometheus.NewRegistry()
	g.MustRegister(height)
	d, err := ServeMetrics("127.0.0.1:0", g, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	_, port, _ := strings.Cut(d.Addr(), ":")
	for _, c := range []struct {
		host   string
		header map[string]string
		status int
	}{
		{d.Addr(), nil, 200},
		{"localhost:" + port, nil, 200},
		{"evil.example:" + port, nil, 403},
		{"192.0.2.1", nil, 403},
		// the browser does not show the response to the page
		{"localhost", map[string]string{"Origin": "http://evil.example", "Sec-Fetch-Site": "cross-site"}, 200},
	} {
		answer, body := fetch(t, http.MethodGet, "http://"+d.Addr()+"/metrics", "", func(r *http.Request) {
			r.Host = c.host
			for k, v := range c.header {
				r.Header.Set(k, v)
			}
		})
		if answer.StatusCode != c.status || strings.Contains(body, "cairn_height 0") != (c.status == 200) {
			t.Errorf("host %s: status %d\n%s", c.host, answer.StatusCode, body)
		}
	}
}
