package terminal

import "os"

// InForeground always returns true, because Windows has no background process groups.
func InForeground(*os.File) bool { return true }

// reclaimTerminal always returns true, because Windows has no background process groups.
func reclaimTerminal(*os.File) bool { return true }
