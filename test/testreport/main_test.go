package main

import (
	"strings"
	"testing"
)

func TestReportShowsFailuresAndSlowestTests(t *testing.T) {
	const events = `go: downloading a module
{"Action":"build-output","ImportPath":"c","Output":"c.go:1: syntax error\n"}
{"Action":"output","Package":"a","Test":"TestQuick","Output":"a log line\n"}
{"Action":"pass","Package":"a","Test":"TestQuick","Elapsed":0.1}
{"Action":"output","Package":"b","Test":"TestWrong","Output":"got 1, want 2\n"}
{"Action":"fail","Package":"b","Test":"TestWrong","Elapsed":9}
{"Action":"output","Package":"b","Test":"TestSlow/part","Output":"another log line\n"}
{"Action":"pass","Package":"b","Test":"TestSlow/part","Elapsed":2}
{"Action":"pass","Package":"b","Test":"TestSlow","Elapsed":2.5}
{"Action":"output","Package":"b","Test":"TestHangs","Output":"panic: test timed out\n"}
{"Action":"output","Package":"a","Output":"PASS\n"}
{"Action":"output","Package":"a","Output":"ok a\n"}
{"Action":"pass","Package":"a"}
{"Action":"output","Package":"b","Output":"FAIL b\n"}
{"Action":"fail","Package":"b"}
{"Action":"output","Package":"d","Output":"? d [no test files]\n"}
{"Action":"skip","Package":"d"}
`
	const want = `go: downloading a module
c.go:1: syntax error
got 1, want 2
ok a
panic: test timed out
FAIL b

the slowest tests, by elapsed time:
   2.5 s  b TestSlow
`
	var got strings.Builder
	if err := report(strings.NewReader(events), &got, options{}); err != nil || got.String() != want {
		t.Errorf("%v, the report is:\n%s", err, &got)
	}
}
