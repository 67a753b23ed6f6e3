package labcmd

import (
	"fmt"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/terminal"
	"cairn/lab/judge"
	"cairn/lab/report"
)

// checkReportPath returns an error if no report can be written to the path that --report sets. It accepts "".
func checkReportPath(path string) error {
	if path == "" {
		return nil
	}
	return cmdutil.BadInput(report.Possible(path))
}

// saveReport writes the report to a file, and prints the file's path. If path is "", it does nothing. Print the verdict
// before calling saveReport, so that the user sees it even if the file cannot be written.
func saveReport(env *cmdutil.Env, r *judge.Report, path string) error {
	if path == "" {
		return nil
	}
	run := report.Run{Report: r, Version: env.Version, Simulated: r.Simulated}
	if err := run.Write(path); err != nil {
		return err
	}
	base := report.Base(path)
	terminal.Wrap(env.Err, "report: ", fmt.Sprintf("%s (data: %s, %s, %s)", tilde(base+report.HTML), report.CSV, report.Payments, report.JSON))
	return nil
}
