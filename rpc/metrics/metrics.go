// Package metrics serves a node's metrics to Prometheus.
//
// The metrics themselves are defined in package daemon. This package contains the HTTP handler, a dashboard for
// Grafana (grafana/cairn.json) and alert rules for Prometheus (rules/cairn.yml).
package metrics

import (
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

// Handler serves the metrics that g gathers. If some metrics cannot be gathered, it still serves the others.
func Handler(g prometheus.Gatherer) http.Handler {
	return promhttp.HandlerFor(g,
		promhttp.HandlerOpts{ErrorHandling: promhttp.ContinueOnError, MaxRequestsInFlight: 4, Timeout: 10 * time.Second})
}
