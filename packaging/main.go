// Packaging packs a directory into an archive: .tar.gz, .zip, or .oci.tar, which is a container image. Archives are
// reproducible: the same files and the same SOURCE_DATE_EPOCH give the same bytes.
package main

import (
	"archive/tar"
	"archive/zip"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

func main() {
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: SOURCE_DATE_EPOCH=SECONDS packaging DIRECTORY FILE")
		os.Exit(2)
	}
	if err := pack(os.Args[1], os.Args[2]); err != nil {
		fmt.Fprintln(os.Stderr, "packaging:", err)
		os.Exit(1)
	}
}

func pack(dir, file string) error {
	seconds, err := strconv.ParseInt(os.Getenv("SOURCE_DATE_EPOCH"), 10, 64)
	if err != nil {
		return fmt.Errorf("SOURCE_DATE_EPOCH: %w", err)
	}
	modified := time.Unix(seconds, 0).UTC()
	out, err := os.Create(file)
	if err != nil {
		return err
	}
	defer out.Close()
	name, tree := filepath.Base(file), os.DirFS(dir)
	switch {
	case strings.HasSuffix(name, ".oci.tar"):
		err = image{tree: tree, created: modified}.writeOCIArchive(out)
	case strings.HasSuffix(name, ".tar.gz"):
		err = writeTarGz(out, tree, strings.TrimSuffix(name, ".tar.gz"), modified)
	case strings.HasSuffix(name, ".zip"):
		err = writeZip(out, tree, strings.TrimSuffix(name, ".zip"), modified)
	default:
		err = errors.New("the name must end with .tar.gz, .zip or .oci.tar")
	}
	return errors.Join(err, out.Close())
}

// writeTarGz writes the files in tree as a .tar.gz archive, below the directory top.
func writeTarGz(w io.Writer, tree fs.FS, top string, modified time.Time) error {
	z, err := gzip.NewWriterLevel(w, gzip.BestCompression)
	if err != nil {
		return err
	}
	t := tar.NewWriter(z)
	return errors.Join(addTree(t, tree, top, modified), t.Close(), z.Close())
}

// addTree adds the files in tree to an archive, in lexical order, below the directory top. The files belong to root,
// and every user can read them. If top is not empty, addTree adds no entries for directories. When unpacked, such
// entries would change the permissions of existing directories, such as /usr/local/bin.
func addTree(t *tar.Writer, tree fs.FS, top string, modified time.Time) error {
	return each(tree, func(name string, mode fs.FileMode, data []byte) error {
		h := &tar.Header{Typeflag: tar.TypeReg, Name: path.Join(top, name), Mode: int64(mode.Perm()), Size: int64(len(data)), ModTime: modified}
		if mode.IsDir() && top != "" {
			return nil
		}
		if mode.IsDir() {
			h.Typeflag, h.Name = tar.TypeDir, h.Name+"/"
		}
		if err := t.WriteHeader(h); err != nil {
			return err
		}
		_, err := t.Write(data)
		return err
	})
}

func writeZip(w io.Writer, tree fs.FS, top string, modified time.Time) error {
	z := zip.NewWriter(w)
	err := each(tree, func(name string, mode fs.FileMode, data []byte) error {
		if mode.IsDir() {
			return nil
		}
		h := &zip.FileHeader{Name: path.Join(top, name), Method: zip.Deflate, Modified: modified}
		h.SetMode(mode)
		f, err := z.CreateHeader(h)
		if err != nil {
			return err
		}
		_, err = f.Write(data)
		return err
	})
	return errors.Join(err, z.Close())
}

// each(tree, f) calls f for every file and directory in tree, except the root. The mode in this call does not depend
// on the umask with which the files were created.
func each(tree fs.FS, f func(name string, mode fs.FileMode, data []byte) error) error {
	return fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		if d.IsDir() {
			return f(name, fs.ModeDir|0o755, nil)
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		data, err := fs.ReadFile(tree, name)
		if err != nil {
			return err
		}
		mode := fs.FileMode(0o644)
		if info.Mode()&0o111 != 0 {
			mode = 0o755
		}
		return f(name, mode, data)
	})
}
