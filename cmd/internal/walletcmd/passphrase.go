package walletcmd

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/internal/smallfile"
	"cairn/wallet"
)

const (
	passphraseVariable = cmdutil.EnvPrefix + "PASSPHRASE"
	maxSecret          = 4096 // maximum length of a passphrase or mnemonic, in bytes
)

var errNoTerminal = errors.New("the wallet needs a passphrase, but there is no terminal to prompt for it: " +
	"give --passphrase-file, or set " + passphraseVariable)

type passphraseOptions struct {
	passphraseFile string
}

func (o *passphraseOptions) addFlags(cmd *cobra.Command) {
	cmdutil.PathVar(cmd.Flags(), &o.passphraseFile, "passphrase-file",
		"read the passphrase from this `FILE` instead of asking (or set "+passphraseVariable+")")
}

// readPassphrase returns the passphrase of a wallet. It reads the passphrase from the file that --passphrase-file
// names, or from the environment. If neither is set, it calls the given function, which prompts the user.
func (o *passphraseOptions) readPassphrase(env *cmdutil.Env, ask func() (string, error)) (string, error) {
	if o.passphraseFile != "" {
		return secretFile(env, o.passphraseFile)
	}
	if p := os.Getenv(passphraseVariable); p != "" {
		return p, nil
	}
	if _, ok := env.Terminal(); !ok {
		return "", errNoTerminal
	}
	typed, err := ask()
	if err == nil {
		fmt.Fprintln(env.Err, "deriving a key from the passphrase, slowly, to make guessing expensive …")
	}
	return typed, err
}

// unlock decrypts the keys of a wallet. If they are encrypted with a passphrase, unlock reads it from a file or from
// the environment, or prompts the user.
func (o *passphraseOptions) unlock(env *cmdutil.Env, w *wallet.Wallet) (*wallet.Keys, error) {
	if !w.Sealed() {
		return w.Unlock("")
	}
	pass, err := o.readPassphrase(env, func() (string, error) { return env.ReadHidden("Passphrase: ") })
	var keys *wallet.Keys
	if err == nil {
		keys, err = w.Unlock(pass)
	}
	if former, is := o.readLegacyPassphrase(); is && err != nil && former != pass {
		if keys, wrong := w.Unlock(former); wrong == nil {
			return keys, nil
		}
	}
	return keys, err
}

// readNewPassphrase returns the passphrase for a new wallet. If it has to prompt the user, it does so twice, to detect
// typing errors.
func (o *passphraseOptions) readNewPassphrase(env *cmdutil.Env) (string, error) {
	return o.readPassphrase(env, func() (string, error) {
		first, err := env.ReadHidden("New passphrase: ")
		if err == nil && first == "" {
			err = errors.New("the passphrase is empty: choose one, or store the words unencrypted with --no-passphrase")
		}
		if err != nil {
			return "", err
		}
		second, err := env.ReadHidden("Once more: ")
		if err == nil && first != second {
			err = errors.New("the two passphrases differ: try again")
		}
		return first, err
	})
}

// readLegacyPassphrase reads the passphrase from a file in the same way as versions up to 0.1.0. These versions did not
// remove the byte-order mark and surrounding spaces, so these may be part of an old wallet's passphrase.
func (o *passphraseOptions) readLegacyPassphrase() (string, bool) {
	path := o.passphraseFile
	if path == "" || path == "-" {
		return "", false
	}
	raw, err := smallfile.Read(path)
	return strings.TrimRight(string(raw), "\r\n"), err == nil && len(raw) <= maxSecret
}

// secretFile reads a secret from a file. It removes the newline at the end, which editors add, and surrounding
// spaces. If path is "-", it reads standard input, and keeps the spaces, because they may belong to the passphrase of
// an old wallet. For a file, readLegacyPassphrase reads such a passphrase again with its spaces, but standard input can
// be read only once.
func secretFile(env *cmdutil.Env, path string) (string, error) {
	text, err := cmdutil.ReadText(path, env.In)
	s := strings.TrimRight(text, "\r\n")
	if path == "-" {
		path = "standard input"
	} else {
		s = strings.TrimSpace(s)
	}
	switch {
	case err != nil:
		return "", err
	case len(text) > maxSecret:
		return "", fmt.Errorf("%s: more than %d bytes", path, maxSecret)
	case s == "":
		return "", fmt.Errorf("%s is empty", path)
	}
	return s, nil
}
