//go:build !wasip1

package sim

const hasCensus = true
