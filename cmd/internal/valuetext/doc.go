// Package valuetext formats the values that several commands print, such as durations, hash rates, probabilities and
// the parties of a payment, and reads the values that users type or paste.
package valuetext
