package rpc

import (
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"cairn/internal/atomicfile"
	"cairn/internal/smallfile"
)

// cookieUser is the user name for the password in the cookie file, as in Bitcoin Core.
const cookieUser = "__cookie__"

// cookie is a random password in a file that only the node's user can read.
type cookie struct {
	path string
	text string // content of the file: "__cookie__:<hex>"
}

// writeCookie creates a new password and writes the cookie file atomically, so that other programs never read a
// partial file. It replaces an existing file.
func writeCookie(path string) (*cookie, error) {
	var secret [32]byte
	rand.Read(secret[:])
	c := &cookie{path: path, text: cookieUser + ":" + hex.EncodeToString(secret[:])}
	if err := atomicfile.WriteSecret(path, []byte(c.text)); err != nil {
		return nil, fmt.Errorf("write the cookie: %w", err)
	}
	return c, nil
}

// remove deletes the cookie file, unless another node has replaced it.
func (c *cookie) remove() error {
	found, err := smallfile.Read(c.path)
	if errors.Is(err, fs.ErrNotExist) || err == nil && string(found) != c.text {
		return nil
	}
	if err != nil {
		return err
	}
	return os.Remove(c.path)
}

// credentials contains hashes of the accepted user names and passwords. All hashes have the same length, so they can
// be compared in constant time.
type credentials [][sha256.Size]byte

func hashCredential(user, password string) [sha256.Size]byte {
	return sha256.Sum256([]byte(user + ":" + password))
}

func (c credentials) match(user, password string) bool {
	given, fits := hashCredential(user, password), 0
	for i := range c {
		fits |= subtle.ConstantTimeCompare(c[i][:], given[:])
	}
	return fits == 1
}

// Auth holds the credentials of a client.
type Auth struct {
	path           string
	user, password string
}

// Cookie returns an Auth that reads the credentials from a node's .cookie file. It reads the file for each call,
// because the node creates new credentials whenever it starts.
func Cookie(path string) Auth { return Auth{path: path} }

// Password returns an Auth with the given user name and password.
func Password(user, password string) Auth { return Auth{user: user, password: password} }

func (a Auth) loadCredentials() (user, password string, err error) {
	if a.path == "" {
		return a.user, a.password, nil
	}
	raw, err := smallfile.Read(a.path)
	if err != nil {
		return "", "", err
	}
	user, password, ok := strings.Cut(strings.TrimSpace(string(raw)), ":")
	if !ok {
		return "", "", fmt.Errorf("%s is not a cookie file: it has no colon", a.path)
	}
	return user, password, nil
}
