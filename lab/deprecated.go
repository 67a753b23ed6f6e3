package lab

// Former names, kept so that programs written for earlier versions still compile.

// Plot is the former name of Progress.
//
// Deprecated: use Progress.
type Plot = Progress

// Claim is the former name of Expectation.
//
// Deprecated: use Expectation.
type Claim = Expectation
