package labcmd

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"

	"cairn/cmd/internal/cmdutil"
	"cairn/lab/exercise"
)

// linksIn finds the links in a file, and returns the simulation run that each of them contains, still in packed form.
func linksIn(path string) ([]string, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	raw, err := readLimited(f)
	if err != nil {
		return nil, err
	}
	s := linkSearch{left: 4 * maxMarkedFile}
	err = s.search(raw, 0)
	return s.found, err
}

var errLargeFile = fmt.Errorf("larger than %d MB", maxMarkedFile>>20)

func readLimited(r io.Reader) ([]byte, error) {
	raw, err := io.ReadAll(io.LimitReader(r, maxMarkedFile+1))
	if err == nil && len(raw) > maxMarkedFile {
		err = errLargeFile
	}
	return raw, err
}

// linkSearch searches a file for links. If the file contains other files, such as attachments, it searches these too.
type linkSearch struct {
	found []string
	left  int // number of bytes that may still be searched
}

// maxNested is the maximum number of containers around a file, such as an office document in an e-mail in a ZIP file.
const maxNested = 4

// packedRun matches the parameter `run` of a link, even if other programs have changed the link. The value is
// base64url of a gzip stream, which always begins with H4sI. E-mail programs break long lines, and write = as =3D or
// %3D. Word processors replace hyphens.
var packedRun = regexp.MustCompile(`run(?:=3D|=|%3D|%253D|&#61;|&#x3D;)(?:=\n)?(H4sI(?:[A-Za-z0-9_\-–—‐‑−\x{ad}\x{200b}]|%2D|%5F|<wbr/?>|=?[ \t]*\n[>| \t]*)+)`)

// mimeBody matches the lines of a base64-encoded part of an e-mail.
var mimeBody = regexp.MustCompile(`(?:[A-Za-z0-9+/]{40,}\n)+[A-Za-z0-9+/]*={0,2}`)

// search adds the links in a file to s.found. It also searches the files that this file contains. The second argument
// is the number of containers around the file, such as ZIP archives.
func (s *linkSearch) search(raw []byte, depth int) error {
	if s.left -= len(raw); s.left < 0 || depth > maxNested {
		return errors.New("the archive is too large")
	}
	if bytes.HasPrefix(raw, []byte("PK\x03\x04")) {
		return s.searchArchive(raw, depth)
	}
	text, err := io.ReadAll(cmdutil.ToUTF8(bytes.NewReader(raw)))
	if err != nil {
		return err
	}
	text = bytes.ReplaceAll(bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")), []byte("\r"), []byte("\n"))
	for _, m := range packedRun.FindAllSubmatch(text, -1) {
		if link := string(m[1]); !slices.Contains(s.found, link) {
			s.found = append(s.found, link)
		}
	}
	for _, body := range mimeBody.FindAll(text, -1) {
		lines := bytes.Join(bytes.Fields(body), nil)
		part, err := base64.StdEncoding.DecodeString(string(lines))
		if err != nil {
			continue // not an attachment, but text that looks like base64
		}
		if err := s.search(part, depth+1); err != nil {
			return err
		}
	}
	return nil
}

// searchArchive searches all files in a ZIP archive. Office documents are also ZIP archives.
func (s *linkSearch) searchArchive(raw []byte, depth int) error {
	z, err := zip.NewReader(bytes.NewReader(raw), int64(len(raw)))
	if err != nil {
		return fmt.Errorf("damaged archive: %w", err)
	}
	for _, entry := range z.File {
		f, err := entry.Open()
		if err != nil {
			return fmt.Errorf("%s: %w", entry.Name, err)
		}
		part, err := readLimited(f)
		f.Close()
		if err == nil {
			err = s.search(part, depth+1)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", entry.Name, err)
		}
	}
	return nil
}

// joined restores links that other programs have changed. It removes line breaks and other inserted characters, and
// puts hyphens back. Two variants are necessary, because word processors replace either one or two hyphens with a
// dash.
var joined = []*strings.Replacer{
	strings.NewReplacer(append([]string{"–", "-", "—", "--"}, inserted...)...),
	strings.NewReplacer(append([]string{"–", "--", "—", "-"}, inserted...)...),
}

var inserted = []string{
	"%2D", "-", "%5F", "_", "‐", "-", "‑", "-", "−", "-", "\u00ad", "", "\u200b", "", "<wbr>", "", "<wbr/>", "",
	"=", "", "\n", "", ">", "", "|", "", " ", "", "\t", "",
}

// maxSolution is the maximum size of a solution after unpacking, in bytes.
const maxSolution = 1 << 20

var errIncomplete = errors.New("the link is incomplete or damaged: ask for it again")

// unpackSolution decodes the packed run from a link. It ignores any text that follows the link.
func unpackSolution(packed string) (*exercise.Solution, error) {
	for _, r := range joined {
		text := r.Replace(packed)
		if len(text)%4 == 1 {
			text = text[:len(text)-1]
		}
		raw, err := base64.RawURLEncoding.DecodeString(text)
		if err != nil {
			continue
		}
		z, err := gzip.NewReader(bytes.NewReader(raw))
		if err != nil {
			continue
		}
		z.Multistream(false)
		content, err := io.ReadAll(io.LimitReader(z, maxSolution))
		if err != nil { // the checksum is wrong, or the link is incomplete
			continue
		}
		s := new(exercise.Solution)
		if err := json.Unmarshal(content, s); err != nil {
			return nil, errIncomplete
		}
		return s, nil
	}
	return nil, errIncomplete
}
