package p2p

import (
	"bytes"
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/libp2p/go-libp2p/core/crypto"

	"cairn/test/testfile"
)

func TestIdentityKeyIsCreatedOnce(t *testing.T) {
	path := filepath.Join(t.TempDir(), "host.key")
	first, err := LoadKey(path)
	if err != nil {
		t.Fatal(err)
	}
	second, err := LoadKey(path)
	if err != nil || !first.Equals(second) {
		t.Fatalf("another key the second time: %v", err)
	}
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	if runtime.GOOS != "windows" && info.Mode().Perm() != 0o600 {
		t.Errorf("its mode is %v", info.Mode())
	}
	if files, _ := os.ReadDir(filepath.Dir(path)); len(files) != 1 {
		t.Errorf("%d files were left", len(files))
	}
}

func TestCorruptIdentityKeyFileIsNotOverwritten(t *testing.T) {
	path := filepath.Join(t.TempDir(), "host.key")
	if _, err := LoadKey(path); err != nil {
		t.Fatal(err)
	}
	good := testfile.Read(t, path)
	other, _, err := crypto.GenerateSecp256k1Key(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	strange, err := crypto.MarshalPrivateKey(other)
	if err != nil {
		t.Fatal(err)
	}
	for name, raw := range map[string][]byte{"empty": {}, "half": good[:len(good)/2], "another type": strange} {
		testfile.Write(t, path, raw)
		_, err := LoadKey(path)
		mustFail(t, err, path, "damaged")
		if now, _ := os.ReadFile(path); !bytes.Equal(now, raw) {
			t.Errorf("%s: the file was changed", name)
		}
	}
	_, err = LoadKey(filepath.Join(path, "below a file"))
	mustFail(t, err, "host key")
}

// failingStorage is a Storage that fails.
type failingStorage struct{}

func (failingStorage) Load() ([]byte, error) { return nil, errors.New("worm-eaten") }
func (failingStorage) Save([]byte) error     { return errors.New("out of ink") }

func TestCorruptAddressBookDoesNotPreventStart(t *testing.T) {
	cfg := dev()
	cfg.AddrBook = failingStorage{}
	log := captureLog(&cfg)
	a := startPeer(t, cfg)
	a.Close()
	for _, word := range []string{"worm-eaten", "out of ink"} {
		if log.count(word) == 0 {
			t.Errorf("the log does not mention %q: %s", word, log)
		}
	}
}
