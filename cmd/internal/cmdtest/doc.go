// Package cmdtest contains helpers for tests that run commands in the test's own process, usually against a FakeNode.
// Tests that run the built program use package cairntest instead.
package cmdtest
