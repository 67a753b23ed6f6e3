//go:build !race

package miner

// raceDetector reports whether the program was built with -race.
const raceDetector = false
