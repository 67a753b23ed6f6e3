package store

// Former names, kept so that programs written for earlier versions still compile.

// Due is the former name of FlushStats.
//
// Deprecated: use FlushStats.
type Due = FlushStats
