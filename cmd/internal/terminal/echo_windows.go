package terminal

import "os"

// hideAfterStop does nothing, because a program cannot be suspended with Ctrl-Z on Windows.
func hideAfterStop(*os.File, func()) (end func()) { return func() {} }

// hideTyping leaves it to term.ReadPassword to turn off the echo, because a console echoes only while a program reads.
func hideTyping(int) {}

// TypedAhead is not implemented on Windows, and always returns false.
func TypedAhead(*os.File) bool { return false }
