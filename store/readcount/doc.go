// Package readcount lets a test count the keys that the stores of its process read. It is separate from package store,
// so that it is not part of the public API.
package readcount
