package nodecmd

import (
	"errors"
	"fmt"

	"cairn/chain"
	"cairn/chain/schnorr"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/valuetext"
	"cairn/node/finality/validatorkey"
)

// parseValidatorKey parses the KEY in NAME=KEY. It refuses a key with which the validator could never vote, as far as
// that can be known. Network files are not checked in this way, because those with such a key must still open.
func parseValidatorKey(text string) (key chain.PublicKey, err error) {
	if err := key.UnmarshalText([]byte(valuetext.Sanitize(text))); err != nil {
		return key, err
	}
	if dir := folderWithSecret(key); dir != "" {
		return key, fmt.Errorf("this is the private key in %s, which nobody else may see: give the public key that `%s` prints",
			validatorkey.File, "cairn finality key --data-dir "+cmdutil.ShellQuote(dir))
	}
	if !schnorr.IsPublicKey(key) {
		return key, errors.New("this is not a public key: copy it again from the output of `cairn finality key`")
	}
	return key, nil
}

// folderWithSecret returns the user's data directory whose validator has the given private key, or "".
func folderWithSecret(secret [32]byte) string {
	key, err := schnorr.NewPrivateKey(secret)
	if err != nil {
		return ""
	}
	for _, dir := range localnode.Folders() {
		if own, err := validatorkey.Load(dir); err == nil && own.Public() == key.Public() {
			return dir
		}
	}
	return ""
}
