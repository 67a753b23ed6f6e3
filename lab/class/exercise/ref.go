package exercise

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Ref identifies one student's instance of an exercise. Links and the page can contain the text of a Ref in place of
// a scenario.
type Ref struct {
	Exercise string
	Try      int // number of the attempt, starting with 1; each attempt is a different instance
	Student  string
	Revision int // revision of the exercise; 0 if the text names none, which means revision 1
}

// maxStudent is the maximum length of a student's name, in characters.
const maxStudent = 100

// String returns the reference as text, such as "exercise heal@1 3 Ada Lovelace" for the third attempt at revision 1.
func (r Ref) String() string {
	name := r.Exercise
	if r.Revision > 0 {
		name += "@" + strconv.Itoa(r.Revision)
	}
	return fmt.Sprintf("exercise %s %d %s", name, r.Try, strings.Join(strings.Fields(r.Student), " "))
}

// seed returns the seed of the instance, which is the same in all revisions.
func (r Ref) seed() uint64 {
	r.Revision = 0
	sum := sha256.Sum256([]byte(r.String()))
	return binary.LittleEndian.Uint64(sum[:]) >> 12 // keep 52 bits, because JavaScript represents only integers up to 53 bits exactly
}

// IsRef reports whether a text is a reference to an exercise, as returned by Ref.String, rather than a scenario.
func IsRef(text string) bool { return strings.HasPrefix(text, "exercise ") }

// ParseRef parses a reference to an exercise, as returned by Ref.String.
func ParseRef(text string) (Ref, error) {
	words := strings.Fields(text)
	if len(words) < 4 || words[0] != "exercise" {
		return Ref{}, errors.New("a reference to an exercise has the form `exercise heal 1 Ada Lovelace`")
	}
	try, err := strconv.Atoi(words[2])
	if err != nil || try < 1 || try > 1_000_000 {
		return Ref{}, fmt.Errorf("%q is not the number of an attempt", words[2])
	}
	name, revision, named := strings.Cut(words[1], "@")
	r := Ref{Exercise: name, Try: try, Student: strings.Join(words[3:], " ")}
	if named {
		if r.Revision, err = strconv.Atoi(revision); err != nil || r.Revision < 1 {
			return Ref{}, fmt.Errorf("%q is not the number of a revision", revision)
		}
	}
	if utf8.RuneCountInString(r.Student) > maxStudent {
		return Ref{}, fmt.Errorf("the student's name is longer than %d characters", maxStudent)
	}
	return r, nil
}
