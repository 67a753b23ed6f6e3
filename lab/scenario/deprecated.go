package scenario

// Former names, kept so that programs written for earlier versions still compile.

// Claim is the former name of Expectation.
//
// Deprecated: use Expectation.
type Claim = Expectation
