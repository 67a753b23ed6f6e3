package cmdutil

import (
	"cmp"
	"os"
	"path/filepath"
)

// WalletPath returns the wallet that a value of --wallet selects, which need not exist. If the value is only a file
// name, WalletPath first looks for this file in the working directory, and then in the data directory.
func (env *Env) WalletPath(value string) (string, error) {
	if value != "" && (filepath.Base(value) != value || Exists(value)) {
		return value, nil
	}
	dir, err := env.DataDir()
	kept := filepath.Join(dir, cmp.Or(value, WalletFile))
	if value == "" || err == nil && Exists(kept) {
		return kept, err
	}
	return value, nil
}

// Exists reports whether there is a file, a folder or a link at a path.
func Exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}
