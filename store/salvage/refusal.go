package salvage

import (
	"errors"
	"io/fs"
	"strings"
	"syscall"

	"cairn/internal/oserr"
)

// refusals are the errors with which an operating system refuses to open, read or write a file that may be undamaged,
// for example because the disk is full.
var refusals = []syscall.Errno{
	syscall.EACCES, syscall.EPERM, syscall.EMFILE, syscall.ENFILE,
	syscall.ENOSPC, syscall.EDQUOT, syscall.EROFS, syscall.ENOMEM, syscall.EFBIG,
}

// Refusal returns the Unix error number with which the operating system refused access to a file that may be undamaged.
// If err has another cause, it returns 0. It also searches the text of err, because some errors of Badger do not wrap
// their cause.
func Refusal(err error) syscall.Errno {
	if err == nil {
		return 0
	}
	text := err.Error()
	for _, r := range refusals {
		for _, code := range oserr.Codes(r) {
			if errors.Is(err, code) || strings.Contains(text, code.Error()) {
				return r
			}
		}
	}
	if errors.Is(err, fs.ErrPermission) { // some operating systems use an error number that is not in refusals
		return syscall.EACCES
	}
	return 0
}
