package labcmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/lab/judge"
	"cairn/lab/report"
)

func withReport(cmd *cobra.Command, usage string) *cobra.Command {
	cmd.Flags().String("report", "", usage)
	return cmd
}

// reportPath returns the path that --report sets for the report, or "" if the flag is not set. If no report can be
// written to that path, reportPath returns an error.
func reportPath(env *cmdutil.Env) (string, error) {
	path := cmdutil.StringFlag(env, "report")
	if path == "" {
		return "", nil
	}
	if err := report.Possible(path); err != nil {
		return "", cmdutil.BadInput(err)
	}
	return path, nil
}

// saveReport writes the report to a file, and prints the file's path. If path is "", it does nothing. Print the verdict
// before calling saveReport, so that the user sees it even if the file cannot be written.
func saveReport(env *cmdutil.Env, r *judge.Report, path string, simulated bool) error {
	if path == "" {
		return nil
	}
	run := report.Run{Report: r, Version: env.Version, Simulated: simulated}
	if err := run.Write(path); err != nil {
		return err
	}
	base := report.Base(path)
	fmt.Fprintf(env.Err, "report: %s (data: %s, %s)\n", tilde(base+report.HTML), report.CSV, report.JSON)
	return nil
}
