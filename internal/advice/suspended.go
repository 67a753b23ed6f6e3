package advice

import "runtime"

// IfSuspended returns the end of a message about a process that holds a lock, or does not answer. It is empty on
// Windows, whose shells have no job control.
func IfSuspended() string {
	if runtime.GOOS == "windows" {
		return ""
	}
	return "; if Ctrl-Z or & has suspended it, run `fg` in its terminal"
}
