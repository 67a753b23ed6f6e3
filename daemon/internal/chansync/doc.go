// Package chansync synchronises goroutines with channels. Unlike waits for a mutex, these can be part of a select, and
// let the virtual time of tests advance.
package chansync
