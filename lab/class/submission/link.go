package submission

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"iter"
	"slices"
	"strings"
	"unicode"

	"cairn/lab/class/exercise"
)

// magic is the beginning of every packed run. A link contains `run=`, followed by JSON that is compressed with gzip
// and encoded in base64url.
const magic = "H4sI"

// maxRun is the maximum size of a run in bytes, packed or unpacked. The longest valid solution is smaller.
const maxRun = 64 << 10

// links is the set of links in a submission.
type links struct {
	found   []Entry                    // without their path
	seen    map[[sha256.Size]byte]bool // hashes of the JSON of all links
	intact  []string                   // packed runs that were decoded
	damaged []string                   // packed runs that were not
}

// anyDamaged reports whether a link is damaged. The beginning of an intact link does not count, because markup may
// interrupt a link, and a hyperlink may show only the beginning of its target.
func (l *links) anyDamaged() bool {
	slices.Sort(l.intact)
	return slices.ContainsFunc(l.damaged, func(begin string) bool {
		i, _ := slices.BinarySearch(l.intact, begin)
		return i == len(l.intact) || !strings.HasPrefix(l.intact[i], begin)
	})
}

// addLinksFromTexts adds the links in several readings of the same text to the submission.
func (s *submission) addLinksFromTexts(texts []string) error {
	const overhead = 4 << 10 // a short link takes as long to decode as this many bytes take to search
	for _, text := range texts {
		for packed := range packedRuns(text) {
			content, repaired, err := unpack(packed)
			if err := s.countSearchedBytes(overhead + len(content)); err != nil {
				return err
			}
			switch {
			case errors.Is(err, errIncomplete):
				s.links.damaged = append(s.links.damaged, repairs[0].Replace(packed))
			case err != nil:
				s.recordError(err)
			default:
				s.links.intact = append(s.links.intact, repaired, repairs[0].Replace(packed))
				s.addSolutionOrLesson(content)
			}
		}
	}
	return nil
}

// addSolutionOrLesson adds the solution or lesson with the given JSON, unless the submission already contains it.
func (s *submission) addSolutionOrLesson(content []byte) {
	sum := sha256.Sum256(content)
	if s.links.seen[sum] {
		return
	}
	s.links.seen[sum] = true
	s.countAgainstLimit(&s.solutions, 1, MaxLinks, "links", s.path)
	var link struct {
		exercise.Solution
		Lesson json.RawMessage `json:"lesson"`
	}
	switch err := json.Unmarshal(content, &link); {
	case link.Lesson != nil:
		s.links.found = append(s.links.found, Entry{Lesson: link.Lesson})
	case err == nil:
		s.links.found = append(s.links.found, Entry{Solution: &link.Solution})
	case link.Version != "": // a newer version may have another format
		s.links.found = append(s.links.found, Entry{Solution: &exercise.Solution{Version: link.Version}})
	default:
		s.recordError(errIncomplete)
	}
}

// packedRuns yields the packed runs in a text. Each may be followed by other text, because packedRuns first removes
// all that programs insert when they wrap a long line: spaces, line breaks, marks of quotation, and invisible
// characters.
func packedRuns(text string) iter.Seq[string] {
	text = strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) || r == '>' || r == '|' || r == '=' || r > unicode.MaxASCII && unicode.Is(unicode.Cf, r) {
			return -1
		}
		return r
	}, text)
	return func(yield func(string) bool) {
		for start := nextRun(text, 0); start < len(text); {
			end := nextRun(text, start+len(magic))
			packed := text[start:min(end, start+maxRun)]
			if i := strings.IndexFunc(packed, func(r rune) bool { return !strings.ContainsRune(inRun, r) }); i >= 0 {
				packed = packed[:i]
			}
			if !yield(packed) {
				return
			}
			start = end
		}
	}
}

// inRun contains the characters of base64url, and those that repairs can turn into them.
const inRun = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_%–—‐‑−"

// nextRun returns the position of the first packed run that begins at or after from, or len(text) if there is none.
// Programs escape the = after `run` in many ways, such as %3D, -3D and &#61;, so any few characters may replace it.
func nextRun(text string, from int) int {
	for {
		i := strings.Index(text[from:], magic)
		if i < 0 {
			return len(text)
		}
		at := from + i
		if strings.Contains(text[max(0, at-len("run%25253D")):at], "run") {
			return at
		}
		from = at + len(magic)
	}
}

// repairs lists the ways to undo what other programs do to a packed run. Word processors replace one or two hyphens
// with a dash. Proofpoint escapes with a hyphen where URLs have a percent sign.
var repairs = []*strings.Replacer{
	repair("–", "-", "—", "--"),
	repair("–", "--", "—", "-"),
	repair("–", "-", "—", "--", "-2D", "-", "-5F", "_"),
}

// repair returns a Replacer for the given pairs and for the changes that are unambiguous. Any other percent sign is
// text that follows the run.
func repair(pairs ...string) *strings.Replacer {
	return strings.NewReplacer(append(pairs, "‐", "-", "‑", "-", "−", "-", "%2D", "-", "%2d", "-", "%5F", "_", "%5f", "_", "%", "")...)
}

// unpack returns the JSON in a packed run, and the repaired run. It ignores any text that follows the run.
func unpack(packed string) (content []byte, repaired string, err error) {
	for _, r := range repairs {
		repaired = r.Replace(packed)
		// Only the last character can be invalid, and all bytes before it are returned.
		raw, _ := base64.RawURLEncoding.DecodeString(repaired)
		z, err := gzip.NewReader(bytes.NewReader(raw))
		if err != nil {
			continue
		}
		z.Multistream(false)
		content, err = io.ReadAll(io.LimitReader(z, maxRun))
		if len(content) == maxRun {
			return content, "", errors.New("the link is too long for a solution of an exercise")
		}
		if err == nil { // the checksum is correct
			return content, repaired, nil
		}
	}
	return content, "", errIncomplete
}
