//go:build unix

package smallfile_test

import (
	"errors"
	"testing"

	"cairn/internal/smallfile"
)

func TestReadRefusesEndlessFile(t *testing.T) {
	if _, err := smallfile.Read("/dev/zero"); !errors.Is(err, smallfile.ErrTooLarge) {
		t.Error(err)
	}
}
