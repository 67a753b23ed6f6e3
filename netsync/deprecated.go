package netsync

// Former names, kept so that programs written for earlier versions still compile.

// Say is the former name of PublishRaw.
//
// Deprecated: use PublishRaw.
type Say = PublishRaw

// Blame is the former name of Penalise.
//
// Deprecated: use Penalise.
type Blame = Penalise

// Part is the former name of Disconnect.
//
// Deprecated: use Disconnect.
type Part = Disconnect

// BreachError is the former name of ProtocolError.
//
// Deprecated: use ProtocolError.
type BreachError = ProtocolError
