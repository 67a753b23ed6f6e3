package wallet

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"filippo.io/age"
	"filippo.io/age/armor"
	"golang.org/x/text/unicode/norm"
)

// seal encrypts text with a passphrase in the armored format of age (C2SP age, scrypt), so the age tool can also
// decrypt it. workFactor is the binary logarithm of the scrypt cost; 0 means age's default, which takes about a
// second.
func seal(text, passphrase string, workFactor int) (string, error) {
	to, err := age.NewScryptRecipient(passphrase)
	if err != nil {
		return "", err
	}
	if workFactor > 0 {
		to.SetWorkFactor(workFactor)
	}
	var b bytes.Buffer
	armored := armor.NewWriter(&b)
	w, err := age.Encrypt(armored, to)
	if err != nil {
		return "", err
	}
	_, err = io.WriteString(w, text)
	if err := errors.Join(err, w.Close(), armored.Close()); err != nil {
		return "", err
	}
	return b.String(), nil
}

// unseal decrypts the result of seal. Its error wraps ErrPassphrase or ErrDamaged.
func unseal(sealed, passphrase string) (string, error) {
	if passphrase == "" {
		return "", fmt.Errorf("%w: it is empty, but this wallet has one", ErrPassphrase)
	}
	var from []age.Identity
	for _, form := range normalForms(passphrase) {
		id, err := age.NewScryptIdentity(form)
		if err != nil {
			return "", err
		}
		from = append(from, id)
	}
	r, err := age.Decrypt(armor.NewReader(strings.NewReader(sealed)), from...)
	if errors.Is(err, age.ErrIncorrectIdentity) {
		return "", fmt.Errorf("%w: try again; if it is lost, "+
			"`cairn wallet restore --wallet FILE` makes a new wallet from your words", ErrPassphrase)
	}
	if err != nil {
		return "", fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	text, err := io.ReadAll(r)
	if err != nil {
		return "", fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	return string(text), nil
}

// normalForms returns a passphrase as typed, followed by those of its Unicode normal forms that differ. Some systems
// send an accented letter as one character, others as two. seal uses the typed bytes, as the age tool does.
func normalForms(passphrase string) []string {
	forms := []string{passphrase}
	for _, f := range []norm.Form{norm.NFC, norm.NFD, norm.NFKC, norm.NFKD} {
		form := f.String(passphrase)
		if !slices.Contains(forms, form) {
			forms = append(forms, form)
		}
	}
	return forms
}
