// Package pagetypes generates the TypeScript types of the JSON that the page reads, from the Go types that write it. It
// contains only a test, which fails if web/src/sources/goTypes.ts is outdated.
package pagetypes
