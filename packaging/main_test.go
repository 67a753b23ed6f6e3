package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"cairn/test/testfile"
)

// packed returns an archive of two files, which differ in time and mode from call to call.
func packed(t *testing.T, name string) []byte {
	t.Helper()
	if runtime.GOOS == "windows" {
		t.Skip("files have no executable bit on Windows")
	}
	t.Setenv("SOURCE_DATE_EPOCH", "1798099358")
	dir, file := t.TempDir(), filepath.Join(t.TempDir(), name)
	err := errors.Join(
		os.Mkdir(filepath.Join(dir, "bin"), 0o700),
		os.WriteFile(filepath.Join(dir, "bin", "cairn"), []byte("program"), 0o700),
		os.WriteFile(filepath.Join(dir, "LICENSE"), []byte("text"), 0o600),
		pack(dir, file),
	)
	if err != nil {
		t.Fatal(err)
	}
	return testfile.Read(t, file)
}

func TestArchivesAreReproducible(t *testing.T) {
	for _, name := range []string{"a.tar.gz", "a.zip", "a.oci.tar"} {
		if !bytes.Equal(packed(t, name), packed(t, name)) {
			t.Errorf("%s: the same files gave other bytes", name)
		}
	}
}

func list(t *testing.T, r io.Reader) (names []string, files map[string][]byte) {
	t.Helper()
	files = map[string][]byte{}
	for archive := tar.NewReader(r); ; {
		h, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return names, files
		}
		if err != nil {
			t.Fatal(err)
		}
		names = append(names, fmt.Sprintf("%s %o %d", h.Name, h.Mode, h.Uid))
		if files[h.Name], err = io.ReadAll(archive); err != nil {
			t.Fatal(err)
		}
	}
}

func unzip(t *testing.T, data []byte) io.Reader {
	t.Helper()
	r, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestArchivesContainExpectedFilesAndModes(t *testing.T) {
	names, _ := list(t, unzip(t, packed(t, "a-1.tar.gz")))
	if want := []string{"a-1/LICENSE 644 0", "a-1/bin/cairn 755 0"}; !slices.Equal(names, want) {
		t.Errorf("%q", names)
	}
	data := packed(t, "a-1.zip")
	z, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil || len(z.File) != 2 || z.File[1].Name != "a-1/bin/cairn" || z.File[1].Mode() != 0o755 {
		t.Errorf("%+v, %v", z, err)
	}
}

// All digests in the image are right, and the program's user can write to /data and /tmp.
func TestContainerImageHasValidDigestsAndWritableFolders(t *testing.T) {
	_, files := list(t, bytes.NewReader(packed(t, "a.oci.tar")))
	find := func(d descriptor) []byte {
		sum := strings.TrimPrefix(d.Digest, "sha256:")
		data := files["blobs/sha256/"+sum]
		if len(data) != d.Size || fmt.Sprintf("%x", sha256.Sum256(data)) != sum {
			t.Fatalf("%+v is wrong", d)
		}
		return data
	}
	var index struct{ Manifests []descriptor }
	var manifest struct {
		Config descriptor
		Layers []descriptor
	}
	var config struct {
		RootFS struct {
			DiffIDs []string `json:"diff_ids"`
		}
	}
	err := errors.Join(json.Unmarshal(files["index.json"], &index), json.Unmarshal(find(index.Manifests[0]), &manifest),
		json.Unmarshal(find(manifest.Config), &config))
	if err != nil {
		t.Fatal(err)
	}
	layer, err := io.ReadAll(unzip(t, find(manifest.Layers[0])))
	if err != nil || config.RootFS.DiffIDs[0] != fmt.Sprintf("sha256:%x", sha256.Sum256(layer)) {
		t.Errorf("%q is not the layer, %v", config.RootFS.DiffIDs, err)
	}
	names, _ := list(t, bytes.NewReader(layer))
	if want := []string{"data/ 700 65532", "tmp/ 1777 0", "LICENSE 644 0", "bin/ 755 0", "bin/cairn 755 0"}; !slices.Equal(names, want) {
		t.Errorf("%q", names)
	}
}
