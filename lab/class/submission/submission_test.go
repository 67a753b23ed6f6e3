package submission

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"mime/quotedprintable"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/test/testenv"
	"cairn/test/testfile"
)

// write writes a text and closes the writer. The writers in these tests write to memory, and cannot fail.
func write(w io.WriteCloser, text string) {
	if _, err := io.WriteString(w, text); errors.Join(err, w.Close()) != nil {
		panic("cannot write to memory")
	}
}

func pack(run string) string {
	var b bytes.Buffer
	write(gzip.NewWriter(&b), run)
	return "https://school.example/network.html?run=" + base64.RawURLEncoding.EncodeToString(b.Bytes())
}

// link returns a link with the given student's name in place of the exercise.
func link(student string) string { return pack(fmt.Sprintf(`{"scenario":%q}`, student)) }

// adasLink contains all characters that other programs change: a hyphen, two hyphens and an underscore.
const adasLink = "https://school.example/network.html?run=H4sIAAAAAAAAAw3HMQqAQBADwL-ktkoWETufkt0TzkbBK8W_63TzYNR--" +
	"j4urNiaMaF79D9JM6j0nGqUFrKsCAddJPF-rtYZmTwAAAA"

// zipped returns an archive. Its arguments are pairs of a name and a content.
func zipped(members ...string) string {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for member := range slices.Chunk(members, 2) {
		header := &zip.FileHeader{Name: member[0], Method: zip.Deflate}
		if strings.HasPrefix(member[0], "encrypted") {
			header.Flags = 1
		}
		w, err := z.CreateHeader(header)
		if err == nil {
			_, err = io.WriteString(w, member[1])
		}
		if err != nil {
			panic(err)
		}
	}
	if err := z.Close(); err != nil {
		panic(err)
	}
	return b.String()
}

func wrap(text, end string) string {
	return strings.Join(regexp.MustCompile(`.{1,42}`).FindAllString(text, -1), end)
}

func inUTF16(text string) string { return testfile.UTF16(text, binary.LittleEndian) }

func printable(text string) string {
	var b bytes.Buffer
	write(quotedprintable.NewWriter(&b), text)
	return "Content-Transfer-Encoding: quoted-printable\r\n\r\n" + b.String()
}

func attached(file string) string {
	return "From: ada@school.example\nContent-Type: multipart/mixed; boundary=B\n\n--B\n\nSee the attachment.\n--B\n" +
		"Content-Transfer-Encoding: BASE64\n\n" + wrap(base64.StdEncoding.EncodeToString([]byte(file)), "\r\n") + "\n--B--\n"
}

func folderWith(t *testing.T, files map[string]string) string {
	t.Helper()
	folder := filepath.Join(t.TempDir(), "class")
	for name, content := range files {
		name = filepath.Join(folder, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, []byte(content), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	return folder
}

func isList(name string, content []byte) bool {
	return strings.Contains(name, ".csv") && string(content) == "marks"
}

// expect checks the entries of a folder. want contains, for each path, the beginning of its students and errors.
func expect(t *testing.T, folder string, want map[string]string) {
	t.Helper()
	entries, err := Read(t.Context(), folder, isList)
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]string{}
	for _, e := range entries {
		if e.Err != nil {
			got[e.Path] += e.Err.Error()
		} else {
			got[e.Path] += e.Solution.Ref + e.Solution.Version + "."
		}
	}
	for _, path := range slices.Sorted(maps.Keys(want)) {
		if !strings.HasPrefix(got[path], want[path]) || strings.HasSuffix(want[path], ".") && got[path] != want[path] {
			t.Errorf("%s: %q, want %q", path, got[path], want[path])
		}
		delete(got, path)
	}
	if len(got) > 0 {
		t.Errorf("further entries: %v", got)
	}
}

func TestReadFindsLinksInEverySupportedFormat(t *testing.T) {
	l := adasLink
	text := "My solution:\n" + l + "\nBest regards\n"
	dashes := strings.NewReplacer("--", "—", "-", "–").Replace(text)
	windows := strings.NewReplacer("—", "\x97", "–", "\x96").Replace(dashes)
	const ole = "\xd0\xcf\x11\xe0\x00\x00"
	word := func(xml string) string {
		return zipped("[Content_Types].xml", "<Types/>", "word/document.xml", "<w:p><w:r><w:t>"+xml+"</w:t></w:r></w:p>")
	}
	files := map[string]string{
		"twice.txt":      text + text,
		"wrapped.txt":    "Hi,\n" + wrap(l, "\n") + "\nbye",
		"quoted.txt":     "> " + wrap(l, "\r\n> ") + "\r\n",
		"invisible.txt":  wrap(l, "\u200b"),
		"dashes.txt":     dashes,
		"autoformat.txt": strings.ReplaceAll(text, "--", "–"),
		"windows.txt":    windows,
		"utf16.txt":      "\xff\xfe" + inUTF16(dashes),
		"table.csv":      "\ufeffname;link\r\nAda;\"" + l + "\"\r\n",
		"report.html": `<script type="application/json">{"scenario":"nodes ann\n# ` + l +
			`\n"}</script><script id="program">H4sIAAAA</script>`,
		"shortened.html": `<p><a href="` + strings.ReplaceAll(l, "=", "&#61;") + `">` + l[:70] + `…</a>`,
		"broken.html":    "<p>1 < 2<br>" + strings.ReplaceAll(wrap(l, "<wbr>"), "-", "&#45;"),
		"safelinks.txt":  "https://links.example/?url=" + strings.ReplaceAll(url.QueryEscape(l), "-", "%2D") + "&data=05",
		"proofpoint2": "https://links.example/v2/url?u=" +
			strings.NewReplacer("-", "-2D", "_", "-5F", "=", "-3D", "/", "_").Replace(l) + "&d=Dw",
		"proofpoint3":    "https://links.example/v3/__" + l + "__;!!Ab$",
		"runs.docx":      word(wrap(l, `</w:t></w:r><w:del><w:r><w:delText>x</w:delText></w:r></w:del><w:r><w:t xml:space="preserve">`)),
		"hyphens.docx":   word(strings.ReplaceAll(l, "-", "</w:t><w:noBreakHyphen/><w:t>")),
		"hyperlink.docx": zipped("word/document.xml", "<w:t>mine</w:t>", "word/_rels/document.xml.rels", `<Relationship Target="`+l+`"/>`),
		"wrapped.odt":    zipped("mimetype", "", "content.xml", "<text:p>"+wrap(l, "</text:p><text:p>")+"</text:p>"),
		"wrapped.rtf":    `{\rtf1\ansi {` + wrap(l, "}\\par\n{\\f1\\fs24 ") + `}}`,
		"dashes.rtf":     `{\rtf1\ansi ` + strings.NewReplacer("—", `\emdash `, "–", `\u8211\'96`).Replace(dashes) + `}`,
		"old.doc":        ole + windows + "\x00",
		"even.msg":       ole + inUTF16(dashes),
		"odd.msg":        ole + "\x00" + inUTF16(wrap(l, "\r")),
		"subject.eml":    "Message-ID: <1@school.example>\nSubject: =?utf-8?b?" + base64.StdEncoding.EncodeToString([]byte(l)) + "?=\n\nHello",
		"old-mac.eml":    strings.ReplaceAll(printable(dashes), "\r\n", "\r"),
		"apple.emlx":     "512  \n" + attached(text),
		"attached.eml":   attached(word(l)),
		"forwarded.eml":  attached(attached(text)),
	}
	for column := range 76 {
		files[fmt.Sprint("column-", column)] = printable(strings.Repeat("x", column) + " " + l)
	}
	want := map[string]string{}
	for name := range files {
		want[name] = "Ada."
	}
	expect(t, folderWith(t, files), want)
}

func TestReadGivesEachSubmissionItsOwnEntries(t *testing.T) {
	nested := link("Deep")
	for range 50 {
		nested = zipped("z", nested)
	}
	folder := folderWith(t, map[string]string{
		"all.zip": zipped(
			"ana/", "", "ana/two.txt", link("Ana")+"\n"+link("Ann"), "bo/cut.docx", zipMagic, "cy/copy.txt", link("Ana"),
			"dee/sorry.txt", "sorry", "encrypted.txt", "?", "eve/film.mp4", strings.Repeat("\x00", MaxFileSize+1),
			"fay/own.zip", zipped("a.txt", link("Fay"), "b.txt", ""), `gus\M`+"\x81ller.txt", link("Gus")+" "+adasLink[:75],
			"__MACOSX/ana/._two.txt", "\x00\x05", "marks.csv", "marks",
		),
		"class.mbox":  "From ana Mon\n" + attached(link("Ana")) + "\nFrom bo Tue\n" + attached("sorry"),
		"cut.eml":     strings.TrimSuffix(attached(link("Ida")), "\n--B--\n"),
		"deep.zip":    nested,
		"empty.txt":   "",
		"future.txt":  pack(`{"scenario":{"name":"safe"},"version":"9.0.0"}`),
		"long.txt":    link(strings.Repeat("x", maxRun)),
		"sub/.hidden": link("Joe"),
		"~$open.docx": "lock",
	})
	expect(t, folder, map[string]string{
		"all.zip/ana/two.txt": "Ana.Ann.", "all.zip/bo/cut.docx": "damaged archive", "all.zip/cy/copy.txt": "Ana.",
		"all.zip/dee/sorry.txt": "no link", "all.zip/encrypted.txt": "protected by a password", "all.zip/eve/film.mp4": "larger than 50 MB",
		"all.zip/fay/own.zip/a.txt": "Fay.", "all.zip/fay/own.zip/b.txt": "no link", "all.zip/gus/Müller.txt": "Gus.the link is incomplete",
		"class.mbox/message 1": "Ana.", "class.mbox/message 2": "no link", "cut.eml": "Ida.damaged",
		"deep.zip" + strings.Repeat("/z", maxNesting+1): "too many archives",
		"empty.txt": "no link", "future.txt": "9.0.0.", "long.txt": "the link is too long", "sub/.hidden": "Joe.",
	})
}

func TestReadFollowsSymbolicLinks(t *testing.T) {
	folder := folderWith(t, map[string]string{"class/ana.txt": link("Ana"), "elsewhere/bo.txt": link("Bo")})
	for name, target := range map[string]string{
		"today": "class", "class/late": "../elsewhere", "class/bo.txt": "../elsewhere/bo.txt", "class/loop": ".", "class/gone": "nothing",
	} {
		if err := os.Symlink(target, filepath.Join(folder, name)); err != nil {
			t.Skipf("this system has no symbolic links: %v", err)
		}
	}
	expect(t, filepath.Join(folder, "today"),
		map[string]string{"ana.txt": "Ana.", "bo.txt": "Bo.", "late/bo.txt": "Bo.", "gone": "no such file"})
}

func TestOversizedSubmissionDoesNotAffectOthers(t *testing.T) {
	flood := strings.Repeat("run=H4sI. ", 60_000)
	folder := folderWith(t, map[string]string{"all.zip": zipped(
		"flood.txt", flood, "many.zip", zipped(slices.Repeat([]string{"a", ""}, maxMembers+1)...), "zoe.txt", link("Zoe"),
	)})
	expect(t, folder, map[string]string{
		"all.zip/flood.txt": "the content is too large",
		"all.zip/many.zip":  "the archive contains more than", "all.zip/zoe.txt": "Zoe.",
	})
}

func TestReadEnforcesLimitsOnWholeFolder(t *testing.T) {
	testenv.SkipIfShort(t)
	var members []string
	for i := range MaxFiles {
		members = append(members, fmt.Sprint(i), "")
	}
	var b bytes.Buffer
	var links strings.Builder
	z := gzip.NewWriter(&b)
	for i := range MaxLinks + 1 {
		b.Reset()
		z.Reset(&b)
		write(z, fmt.Sprintf(`{"until":%d}`, i))
		fmt.Fprintln(&links, "run="+base64.RawURLEncoding.EncodeToString(b.Bytes()))
	}
	for want, content := range map[string]string{`10000 files at "a/9999"`: zipped(members...), `5000 links at "a"`: links.String()} {
		_, err := Read(t.Context(), folderWith(t, map[string]string{"a": content}), isList)
		if !errors.Is(err, ErrLimit) || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

func TestReadStopsInsideAnArchiveWhenCancelled(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	seen := 0
	_, err := Read(ctx, folderWith(t, map[string]string{"all.zip": zipped("a.csv", "", "b.csv", "")}), func(string, []byte) bool {
		seen++
		cancel()
		return false
	})
	if !errors.Is(err, context.Canceled) || seen != 1 {
		t.Errorf("%v after %d files", err, seen)
	}
}

// Every file gets at least one entry, unless it is an archive without files.
func FuzzRead(f *testing.F) {
	for _, file := range []string{
		link("Ada"), attached(link("Ada")), printable("x"), "<a><!--", `{\rtf1\u`,
		"H\x004\x00s\x00I", zipped("a.docx", zipped("b", "c")),
	} {
		f.Add(file)
	}
	f.Fuzz(func(t *testing.T, file string) {
		entries, err := Read(t.Context(), folderWith(t, map[string]string{"a": file}), isList)
		if err != nil || len(entries) == 0 && !strings.HasPrefix(file, zipMagic) {
			t.Errorf("%d entries, %v", len(entries), err)
		}
	})
}
