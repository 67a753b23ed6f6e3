package judge

// Former names, kept so that programs written for earlier versions still compile.

// Brief is the former name of Summary.
//
// Deprecated: use Summary.
type Brief = Summary
