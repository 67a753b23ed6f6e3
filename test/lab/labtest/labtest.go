// Package labtest runs the commands of cairn lab for tests and, on Linux, creates computers in network namespaces.
package labtest

import (
	"context"
	"net/http"
	"testing"

	"cairn/lab/judge"
	"cairn/test/testproc"
)

// Run runs a command whose exit code is a verdict, and returns its standard output.
func Run(t *testing.T, program string, args ...string) []byte {
	t.Helper()
	r := testproc.Try(t, testproc.Command(t.Context(), t.TempDir(), program, args...))
	if r.Code > judge.Unknown.ExitCode() {
		t.Fatalf("%v: exit code %d\n%s", args, r.Code, r.Err)
	}
	return []byte(r.Out)
}

// Report runs such a command with --json, and returns the judge's report.
func Report(t *testing.T, program string, args ...string) *judge.Report {
	t.Helper()
	return testproc.Decode[*judge.Report](t, string(Run(t, program, append(args, "--json")...)))
}

// Call calls an RPC method through an HTTP client, which may dial into a namespace. The URL includes the credentials.
func Call(ctx context.Context, client *http.Client, url string, result any, method string, params ...any) error {
	return testproc.Client{HTTP: client, URL: url}.Call(ctx, method, result, params...)
}
