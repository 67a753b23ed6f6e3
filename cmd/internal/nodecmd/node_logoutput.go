package nodecmd

import (
	"os"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/noderun"
	"cairn/cmd/internal/terminal"
)

// openLogs returns the node's logs. From then on, a full pipe no longer blocks the command's output.
func (f *foreground) openLogs(env *cmdutil.Env, s settings) *noderun.Logs {
	env.Unblock()
	logs := noderun.NewLogs(terminal.PrintableWriter{Writer: &f.bar, IsData: s.isLogJSON}, s.logLevel, s.isLogJSON, &f.warnings)
	switch inLab := f.faults != nil; {
	case (f.background || inLab) && !f.checkOnly: // standard error is the node's log file
		f.bar.out = localnode.At(env.Target().TypedDir()).BoundLog(os.Stderr, localnode.MaxLog, logs.Preface)
	case s.isLogJSON:
		f.bar.out = terminal.Verbatim(env.Err)
	default:
		f.bar.out = env.Err
	}
	terminal.OnDropped(env.Err, logs.WarnOfDropped)
	return logs
}
