package localnode

import (
	"errors"
	"os"
)

// redirect is not needed on Windows, where an open file can be neither deleted nor renamed.
func redirect(_, _ *os.File) error { return errors.ErrUnsupported }
