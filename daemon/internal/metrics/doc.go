// Package metrics provides a node's metrics for Prometheus.
package metrics
