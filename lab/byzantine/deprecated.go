package byzantine

// Former names, kept so that programs written for earlier versions still compile.

// Part is the former name of Role.
//
// Deprecated: use Role.
type Part = Role
