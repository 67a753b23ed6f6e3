//go:build !unix

package owner

import (
	"io/fs"
	"os"
)

const openFolder = os.O_RDONLY

// ids reports root for every file, so nothing is handed over. On Windows, files inherit their folder's permissions.
func ids(fs.FileInfo) (uid, gid int) { return rootID, rootID }
