package catalogue

import (
	"bytes"
	"compress/gzip"
	"io"
	"testing"

	"cairn/test/testfile"
)

// A teacher's translation for an earlier release loses only the texts whose English has changed. Never edit the file.
func TestReadUsesTranslationOfEarlierRelease(t *testing.T) {
	const texts = 846
	packed, err := gzip.NewReader(bytes.NewReader(testfile.Read(t, "testdata", "es-0.5.0.po.gz")))
	if err != nil {
		t.Fatal(err)
	}
	data, err := io.ReadAll(packed)
	if err != nil {
		t.Fatal(err)
	}
	_, r, err := Read(data)
	if err != nil || r.Translated+len(r.Outdated) < texts || r.Translated < texts/2 {
		t.Errorf("%d of %d texts are used, and %d are outdated: %v", r.Translated, texts, len(r.Outdated), err)
	}
}
