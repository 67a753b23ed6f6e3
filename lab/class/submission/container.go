package submission

import (
	"archive/zip"
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"mime/quotedprintable"
	"net/mail"
	"net/textproto"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
)

// zipMagic is the beginning of a ZIP archive, and therefore of most office documents.
const zipMagic = "PK\x03\x04"

// searchDiskFile searches a file on disk. It does not load an archive into memory, so an archive may have any size.
func (s *submission) searchDiskFile(f io.ReaderAt, size int64) error {
	magic := make([]byte, min(size, int64(len(zipMagic))))
	if _, err := f.ReadAt(magic, 0); err != nil {
		return err
	}
	switch {
	case string(magic) == zipMagic:
		return s.searchZip(s.path, f, size, 0)
	case size > MaxFileSize:
		return errLarge
	}
	return s.searchAnyFile(s.path, io.NewSectionReader(f, 0, size), 0)
}

// searchAnyFile searches a file of any kind. depth is the number of containers around it.
func (s *submission) searchAnyFile(name string, file io.Reader, depth int) error {
	if depth > maxNesting {
		return errors.New("too many archives or e-mails inside each other")
	}
	data, damaged := io.ReadAll(io.LimitReader(file, MaxFileSize+1))
	if err := s.countSearchedBytes(len(data)); err != nil {
		return err
	}
	switch {
	case len(data) > MaxFileSize:
		return errLarge
	case damaged != nil:
		s.recordError(fmt.Errorf("damaged: %w", damaged)) // the part that was read may still contain the link
	}
	if bytes.HasPrefix(data, []byte(zipMagic)) {
		return s.searchZip(name, bytes.NewReader(data), int64(len(data)), depth)
	}
	if s.ignore(path.Base(name), data) {
		s.wrapper = true
		return nil
	}
	text, ok := decode(data)
	if !ok {
		return s.addLinksFromTexts(inBinary(data))
	}
	if isMail, err := s.searchMail(text, depth); isMail {
		return err
	}
	return s.addLinksFromTexts(readings(text))
}

// searchZip searches an office document, or reads each member of another archive as a submission of its own.
func (s *submission) searchZip(name string, data io.ReaderAt, size int64, depth int) error {
	z, err := zip.NewReader(data, size)
	if err != nil {
		return fmt.Errorf("damaged archive: %w", err)
	}
	if depth > 0 && len(z.File) > maxMembers {
		return fmt.Errorf("the archive contains more than %d files", maxMembers)
	}
	document := isDocument(name, z)
	for _, f := range z.File {
		member := memberName(f)
		switch {
		case s.ctx.Err() != nil:
			return s.ctx.Err()
		case strings.HasSuffix(member, "/"): // a folder
		case !document:
			s.wrapper = true
			left := s.left
			if depth == 0 {
				left = new(int64(maxContents)) // the archive may contain the submissions of a whole class
			}
			s.collectSubmission(s.path+"/"+member, left, func(inner *submission) error { return inner.searchZipMember(f, depth+1) })
		case !strings.Contains(member, "media/") && !strings.HasPrefix(member, "Pictures/"):
			s.recordError(s.searchZipMember(f, depth+1))
		}
	}
	return nil
}

// isDocument reports whether a ZIP archive is an office document.
func isDocument(name string, z *zip.Reader) bool {
	extensions := []string{".docx", ".xlsx", ".pptx", ".odt", ".ods", ".odp", ".pages", ".numbers"}
	return slices.Contains(extensions, strings.ToLower(path.Ext(name))) ||
		slices.ContainsFunc(z.File, func(f *zip.File) bool { return f.Name == "[Content_Types].xml" || f.Name == "mimetype" })
}

// memberName returns the path of a file in its archive, in UTF-8 and with slashes.
func memberName(f *zip.File) string {
	name := f.Name
	if !utf8.ValidString(name) {
		name, _ = charmap.CodePage437.NewDecoder().String(name) // the default encoding of ZIP, in which all bytes are valid
	}
	return strings.ReplaceAll(name, `\`, "/")
}

func (s *submission) searchZipMember(f *zip.File, depth int) error {
	switch {
	case isEncrypted(&f.FileHeader):
		return errEncrypted
	case f.UncompressedSize64 > MaxFileSize:
		return errLarge
	case *s.left < 0:
		return errContents
	}
	content, err := f.Open()
	if err != nil {
		return explainOpenError(err)
	}
	defer content.Close()
	return s.searchAnyFile(memberName(f), content, depth)
}

var errEncrypted = errors.New("protected by a password: unpack the archive first")

func isEncrypted(f *zip.FileHeader) bool { return f.Flags&1 != 0 }

func explainOpenError(err error) error {
	if errors.Is(err, zip.ErrAlgorithm) {
		return errors.New("compressed with an unusual method: unpack the archive first")
	}
	return fmt.Errorf("damaged: %w", err)
}

// beforeHeader matches what may precede the header of a saved e-mail: empty lines, the length that Apple Mail writes,
// or the first line of a mailbox.
var beforeHeader = regexp.MustCompile(`^\s*(?:\d+ *\n|From .*\n)?`)

// searchMail searches a text if it is an e-mail or a mailbox. Each message of a mailbox is a submission of its own.
func (s *submission) searchMail(text string, depth int) (isMail bool, err error) {
	message, err := mail.ReadMessage(strings.NewReader(text[len(beforeHeader.FindString(text)):]))
	if err != nil ||
		message.Header.Get("Content-Type")+message.Header.Get("Content-Transfer-Encoding")+message.Header.Get("Message-Id") == "" {
		return false, nil // the error means that the text is no e-mail
	}
	const next = "\n\nFrom " // a mailbox escapes such lines inside its messages
	if !strings.HasPrefix(text, "From ") || !strings.Contains(text, next) {
		return true, s.searchMailPart(textproto.MIMEHeader(message.Header), message.Body, depth+1)
	}
	s.wrapper = true
	number := 0
	for one := range strings.SplitSeq(strings.TrimPrefix(text, "From "), next) {
		number++
		if s.ctx.Err() != nil {
			break
		}
		s.collectSubmission(fmt.Sprintf("%s/message %d", s.path, number), s.left, func(inner *submission) error {
			return inner.searchAnyFile("", strings.NewReader("From "+one), depth+1)
		})
	}
	return true, nil
}

// searchMailPart searches an e-mail, or one of its parts.
func (s *submission) searchMailPart(header textproto.MIMEHeader, body io.Reader, depth int) error {
	if subject, err := new(mime.WordDecoder).DecodeHeader(header.Get("Subject")); err == nil {
		s.recordError(s.addLinksFromTexts([]string{subject}))
	}
	switch strings.ToLower(header.Get("Content-Transfer-Encoding")) {
	case "base64":
		body = base64.NewDecoder(base64.StdEncoding, body)
	case "quoted-printable":
		body = quotedprintable.NewReader(body)
	}
	kind, params, _ := mime.ParseMediaType(header.Get("Content-Type")) // a part without a valid type is searched as a file
	if !strings.HasPrefix(kind, "multipart/") || params["boundary"] == "" || depth > maxNesting {
		return s.searchAnyFile(params["name"], body, depth)
	}
	parts := multipart.NewReader(body, params["boundary"])
	for s.ctx.Err() == nil {
		part, err := parts.NextRawPart()
		if err == io.EOF { // a truncated e-mail causes an error that wraps io.EOF
			break
		}
		if err != nil {
			return fmt.Errorf("damaged e-mail: %w", err)
		}
		s.recordError(s.searchMailPart(part.Header, part, depth+1))
	}
	return nil
}
