package submission

import (
	"archive/zip"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"cairn/internal/oserr"
)

// Class contains the programs that students have handed in. A program is a folder that contains a marker file.
type Class struct {
	Students []Student // sorted by name
	Folder   string    // absolute path of the folder whose entries are the students; "" if the place is one student's
	archive  io.Closer // nil if the class is a folder
}

// Student is one student's files and folders.
type Student struct {
	Name   string
	Path   string // absolute path of the first file or folder; an archive counts as a folder
	files  fs.FS
	paths  []string // in files
	marker string
}

// OpenClass opens a folder or ZIP archive. Each of its entries is a student. If it has only one entry, and that
// contains several programs, this entry is the class. If it is a program itself, or has one and a name from a learning
// platform, it is the only student.
func OpenClass(place, marker string) (*Class, error) {
	info, err := os.Stat(place)
	if err != nil {
		return nil, err
	}
	c, files := new(Class), os.DirFS(place)
	if !info.IsDir() {
		z, err := openArchive(place)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", place, err)
		}
		c.archive, files = z, z
	}
	if c.Students, err = listStudents(files, ".", marker); err != nil || len(c.Students) == 0 {
		c.Close()
		return nil, cmp.Or(err, fmt.Errorf("%s is empty", place))
	}
	full, _ := filepath.Abs(place) // after an error, the name is "."
	c.Folder = filepath.Join(full, path.Dir(c.Students[0].paths[0]))
	isHandIn := Account(filepath.Base(full)) != "" && len(shallowest(files, ".", c.Students[0].isMarker)) == 1
	if _, err := fs.Stat(files, marker); err == nil || isHandIn {
		c.Students = []Student{{Name: studentName(filepath.Base(full)), files: files, paths: []string{"."}, marker: marker}}
		c.Folder = ""
	}
	for i, s := range c.Students {
		c.Students[i].Path = filepath.Join(full, s.paths[0])
	}
	return c, nil
}

func (s Student) isMarker(name string) bool { return strings.EqualFold(name, s.marker) }

// Close closes the archive of the class.
func (c *Class) Close() {
	if c.archive != nil {
		_ = c.archive.Close() // it was only read
	}
}

// openArchive opens a ZIP archive. As an fs.FS, it has no paths that lead outside it.
func openArchive(name string) (*zip.ReadCloser, error) {
	z, err := zip.OpenReader(name)
	if err != nil && !errors.Is(err, zip.ErrInsecurePath) {
		return nil, fmt.Errorf("not a ZIP archive, or a damaged one: %w", withoutPath(err))
	}
	for _, f := range z.File {
		f.Name = memberName(f)
	}
	return z, nil
}

func isArchive(name string) bool { return strings.EqualFold(path.Ext(name), ".zip") }

// isLitter reports whether a file or folder is one that no program needs.
func isLitter(name string) bool {
	return name != "." && isHidden(name) || slices.Contains([]string{"__MACOSX", "__pycache__", "venv"}, path.Base(name))
}

func studentName(file string) string {
	if student, _ := cutPlatformPrefix(file); student != "" {
		return student
	}
	if isArchive(file) {
		return strings.TrimSuffix(file, path.Ext(file))
	}
	return file
}

func listStudents(files fs.FS, folder, marker string) (list []Student, err error) {
	entries, err := fs.ReadDir(files, folder)
	entries = slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return isLitter(e.Name()) })
	if len(entries) == 1 && entries[0].IsDir() {
		only := path.Join(folder, entries[0].Name())
		if len(shallowest(files, only, func(name string) bool { return strings.EqualFold(name, marker) || isArchive(name) })) > 1 {
			return listStudents(files, only, marker)
		}
	}
	for _, e := range entries {
		name := studentName(e.Name())
		i, found := slices.BinarySearchFunc(list, name, func(s Student, name string) int { return strings.Compare(s.Name, name) })
		if !found {
			list = slices.Insert(list, i, Student{Name: name, files: files, marker: marker})
		}
		list[i].paths = append(list[i].paths, path.Join(folder, e.Name()))
	}
	return list, err
}

// shallowest returns the paths of the matching files below a folder. It does not search the subfolders of a folder that
// has such a file.
func shallowest(files fs.FS, folder string, matches func(name string) bool) (found []string) {
	entries, _ := fs.ReadDir(files, folder) // Unpack reports folders that cannot be read
	entries = slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return isLitter(e.Name()) })
	for _, e := range entries {
		if e.Type().IsRegular() && matches(e.Name()) {
			found = append(found, path.Join(folder, e.Name()))
		}
	}
	if len(found) > 0 {
		return found
	}
	for _, e := range entries {
		if e.IsDir() {
			found = append(found, shallowest(files, path.Join(folder, e.Name()), matches)...)
		}
	}
	return found
}

// Unpack copies the student's files to an empty folder, and returns the subfolder with the program. It unpacks archives
// until it finds the program, and leaves out symbolic links, which could reveal the teacher's files. The error says
// what is wrong with the submission.
func (s Student) Unpack(ctx context.Context, to string) (program string, err error) {
	c := &copier{left: maxContents}
	for _, name := range s.paths {
		_, own := cutPlatformPrefix(path.Base(name))
		if _, err := os.Lstat(filepath.Join(to, own)); err == nil || !filepath.IsLocal(own) { // also if nothing is left of the name
			own = path.Base(name)
		}
		if err := c.copy(ctx, s.files, name, filepath.Join(to, own)); err != nil {
			return "", err
		}
	}
	for range maxNesting {
		found := shallowest(os.DirFS(to), ".", s.isMarker)
		switch {
		case len(found) == 1:
			program = filepath.Join(to, path.Dir(found[0]))
			return program, oserr.Rename(filepath.Join(to, found[0]), filepath.Join(program, s.marker)) // the student's system may ignore case
		case len(found) > 1:
			return "", fmt.Errorf("several programs, %s and %s: keep one, or mark this folder as a class", found[0], found[1])
		}
		archives := shallowest(os.DirFS(to), ".", isArchive)
		for _, name := range archives {
			if err := c.unpack(ctx, filepath.Join(to, name)); err != nil {
				return "", fmt.Errorf("%s: %w", name, err)
			}
		}
		if len(archives) == 0 {
			break
		}
	}
	return s.restoreNames(to)
}

// restoreNames makes a program of the loose files in a folder, if Canvas has renamed them for a later attempt. Only a
// renamed marker shows that, because a student may also choose a name such as stage-1.py.
func (s Student) restoreNames(folder string) (program string, err error) {
	names, _ := fs.Glob(os.DirFS(folder), "*") // the pattern is valid
	markers := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !s.isMarker(uploadedName(name)) })
	if len(markers) != 1 {
		return "", fmt.Errorf("no %s: ask for the whole folder, as a ZIP file", s.marker)
	}
	for _, name := range names {
		restored := filepath.Join(folder, uploadedName(name))
		if name == markers[0] {
			restored = filepath.Join(folder, s.marker) // the student's system may ignore case
		}
		if _, err := os.Lstat(restored); err == nil {
			continue
		}
		if err := oserr.Rename(filepath.Join(folder, name), restored); err != nil {
			return "", err
		}
	}
	return folder, nil
}

// copier copies one student's files, within the limits on a submission.
type copier struct {
	left  int64 // bytes
	files int
}

// unpack replaces an archive with a folder of the same name.
func (c *copier) unpack(ctx context.Context, name string) error {
	packed := name + ".packed"
	if err := oserr.Rename(name, packed); err != nil {
		return err
	}
	defer os.Remove(packed)
	z, err := openArchive(packed)
	if err != nil {
		return err
	}
	defer z.Close()
	return c.copy(ctx, z, ".", name)
}

// copy copies a file or folder.
func (c *copier) copy(ctx context.Context, files fs.FS, root, to string) error {
	return fs.WalkDir(files, root, func(name string, e fs.DirEntry, err error) error {
		relative, _ := filepath.Rel(root, name) // name is below root
		c.files++
		switch {
		case err != nil || ctx.Err() != nil:
			return cmp.Or(ctx.Err(), err)
		case c.files > MaxFiles:
			return fmt.Errorf("more than %d files", MaxFiles)
		case e.IsDir() && isLitter(name):
			return fs.SkipDir
		case !filepath.IsLocal(relative): // such as NUL on Windows
			return fmt.Errorf("%s: this system does not allow the name", name)
		case e.IsDir():
			return os.MkdirAll(filepath.Join(to, relative), 0o755)
		case !e.Type().IsRegular():
			return nil
		}
		if err := c.copyFile(files, name, e, filepath.Join(to, relative)); err != nil {
			return fmt.Errorf("%s: %w", name, withoutPath(err))
		}
		return nil
	})
}

func (c *copier) copyFile(files fs.FS, name string, e fs.DirEntry, to string) error {
	if info, err := e.Info(); err == nil {
		if header, inArchive := info.Sys().(*zip.FileHeader); inArchive && isEncrypted(header) {
			return errEncrypted
		}
	}
	from, err := files.Open(name)
	if err != nil {
		return explainOpenError(err)
	}
	defer from.Close()
	file, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o755) // archives from Windows do not mark scripts as executable
	if err != nil {
		return err
	}
	n, err := io.Copy(file, io.LimitReader(from, c.left+1))
	c.left -= n
	if c.left < 0 {
		err = errContents
	}
	return cmp.Or(err, file.Close())
}
