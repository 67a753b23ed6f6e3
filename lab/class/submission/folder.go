package submission

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"cairn/lab/class/exercise"
)

// Limits on a whole folder. Read fails if a folder exceeds one of them.
const (
	MaxFiles    = 10_000 // includes subfolders and the members of archives
	MaxLinks    = 5_000
	maxUnpacked = 8 << 30 // bytes
)

// Limits on one submission. A submission that exceeds one of them gets an error, and Read continues with the next.
const (
	MaxFileSize = 50 << 20        // bytes; ZIP archives in the folder may be larger
	maxContents = 4 * MaxFileSize // bytes in the submission, including all files that it contains
	maxNesting  = 8               // containers around a file; each level of an e-mail's structure counts
	maxMembers  = 1_000           // files in an archive that is inside another file
)

// ErrLimit is wrapped by the error that Read returns if a folder contains too much.
var ErrLimit = errors.New("remove that file, or mark the subfolders one by one")

var (
	errNoLink     = errors.New("no link from the lesson: ask for the file that “Hand in everything” saves")
	errIncomplete = errors.New("the link is incomplete or damaged: ask for it again")
	errLarge      = fmt.Errorf("larger than %d MB", MaxFileSize>>20)
	errContents   = fmt.Errorf("the content is too large: more than %d MB in total", maxContents>>20)
)

// Entry is a link in a submission, or the reason why a submission or a part of it cannot be read. Exactly one of
// Solution, Lesson and Err is set.
type Entry struct {
	Path     string // relative to the folder, with slashes; an archive counts as a folder
	Solution *exercise.Solution
	Lesson   json.RawMessage // a lesson.Work, possibly of a later format
	Err      error
}

// Read searches a file, or a folder and its subfolders, and follows symbolic links. It returns an entry for each
// distinct link and error in each submission, and an error entry for each submission without a link. It leaves out the
// files that ignore accepts, and hidden files without a link.
func Read(ctx context.Context, place string, ignore func(name string, content []byte) bool) ([]Entry, error) {
	info, err := os.Stat(place)
	if err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	r := &reader{ctx: ctx, stop: stop, root: place, ignore: ignore}
	if !info.IsDir() {
		r.root = filepath.Dir(place)
		r.readEntry(filepath.Base(place), nil)
	} else if err := r.readFolder(".", []fs.FileInfo{info}); err != nil {
		return nil, err
	}
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	return r.entries, nil
}

// reader is the state of one call of Read.
type reader struct {
	ctx     context.Context // a reader lives only as long as the call
	stop    context.CancelCauseFunc
	root    string
	ignore  func(name string, content []byte) bool
	entries []Entry

	files, solutions, unpacked int64 // amounts that count towards the limits on the folder
}

// countAgainstLimit adds n to one of the reader's amounts, and stops the reader if the amount exceeds its limit.
func (r *reader) countAgainstLimit(amount *int64, n, limit int64, unit, at string) {
	*amount += n
	if *amount > limit {
		r.stop(fmt.Errorf("%s reaches the limit of %d %s at %q: %w", r.root, limit, unit, at, ErrLimit))
	}
}

// readFolder reads all submissions in a folder. parents contains this folder and all those around it.
func (r *reader) readFolder(folder string, parents []fs.FileInfo) error {
	files, err := os.ReadDir(filepath.Join(r.root, folder))
	for _, f := range files {
		if r.ctx.Err() != nil {
			break
		}
		r.readEntry(path.Join(folder, f.Name()), parents)
	}
	return err
}

// readEntry reads a file or folder on disk. parents contains the folders around it.
func (r *reader) readEntry(name string, parents []fs.FileInfo) {
	r.collectSubmission(name, new(int64(maxContents)), func(s *submission) error { return s.readPath(parents) })
}

// submission collects what is found in one submission.
type submission struct {
	*reader
	path    string
	left    *int64 // bytes that may still be searched; shared with the submissions inside this one
	wrapper bool   // whether the submission needs no link of its own, because it contains other submissions
	links   links
	errs    []error
}

// collectSubmission calls search for a new submission, and adds the entries that result.
func (r *reader) collectSubmission(name string, left *int64, search func(*submission) error) {
	r.countAgainstLimit(&r.files, 1, MaxFiles, "files", name)
	s := &submission{reader: r, path: name, left: left, links: links{seen: map[[sha256.Size]byte]bool{}}}
	s.recordError(search(s))
	for _, e := range s.links.found {
		e.Path = name
		r.entries = append(r.entries, e)
	}
	if s.links.anyDamaged() {
		s.recordError(errIncomplete)
	}
	if len(s.links.found)+len(s.errs) == 0 && !s.wrapper {
		s.recordError(errNoLink)
	}
	if len(s.errs) > 0 && !isHidden(name) {
		r.entries = append(r.entries, Entry{Path: name, Err: s.errs[0]})
	}
}

// recordError records an error of the submission, unless err is nil.
func (s *submission) recordError(err error) {
	if err != nil {
		s.errs = append(s.errs, withoutPath(err)) // the entry contains the path
	}
}

func withoutPath(err error) error {
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		return failed.Err
	}
	return err
}

// countSearchedBytes counts bytes that are about to be searched. It returns an error if the search must end.
func (s *submission) countSearchedBytes(bytes int) error {
	s.countAgainstLimit(&s.unpacked, int64(bytes), maxUnpacked, "unpacked bytes", s.path)
	*s.left -= int64(bytes)
	if *s.left < 0 {
		return errContents
	}
	return s.ctx.Err()
}

// readPath reads the file or folder on disk that has the submission's path.
func (s *submission) readPath(parents []fs.FileInfo) error {
	name := filepath.Join(s.root, s.path)
	info, err := os.Stat(name)
	switch {
	case err != nil:
		return err
	case info.IsDir():
		s.wrapper = true
		if slices.ContainsFunc(parents, func(parent fs.FileInfo) bool { return os.SameFile(parent, info) }) {
			return nil // a symbolic link to a folder that is being read
		}
		return s.readFolder(s.path, append(parents, info))
	case !info.Mode().IsRegular():
		return errors.New("not a regular file")
	}
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	return s.searchDiskFile(f, info.Size())
}

// isHidden reports whether a file is one that operating systems and office programs create unasked.
func isHidden(name string) bool {
	base := strings.ToLower(path.Base(name))
	return strings.HasPrefix(base, ".") || strings.HasPrefix(base, "~$") || base == "thumbs.db" || base == "desktop.ini"
}
