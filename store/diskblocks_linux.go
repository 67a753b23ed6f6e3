package store

import (
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"time"

	"github.com/dgraph-io/badger/v4"
	"golang.org/x/sys/unix"

	"cairn/store/salvage"
)

// diskBlocks allocates disk blocks before Badger writes to them.
//
// Badger creates sparse files and writes to them through memory maps. If the disk is full at that time, the operating
// system sends SIGBUS, which ends the process. Checking the free space does not prevent that, because another program
// may use the space before Badger writes. Therefore:
//
//   - All blocks of a new table are allocated when Badger maps the file. Flushes and compactions
//     wait there until the disk has enough space.
//   - The blocks that a transaction needs in the logs are allocated before it begins. If there is
//     not enough space, the transaction is refused.
//
// There is no such protection in programs that do not call PrepareMapping, or on file systems that need new blocks for
// each write, such as btrfs and ZFS.
type diskBlocks struct {
	folder string // path of the database folder, as it appears in /proc

	mu   sync.Mutex
	logs map[string]*logBlocks // newest log of each kind; guarded by mu
}

// logBlocks describes a log to which Badger appends.
type logBlocks struct {
	file      *os.File // the open log; nil until Badger maps it
	written   int64    // maximum length of the log's content in bytes, including what transactions in progress will write
	allocated int64    // number of bytes for which disk blocks are allocated
	pending   int64    // maximum number of bytes that transactions in progress will write
}

const (
	memtableLog   = ".mem"
	logHeader     = 64        // maximum length of a log's header in bytes
	logStep       = 256 << 10 // minimum number of bytes by which the allocated part of a log grows
	manifestBytes = 64 << 10  // number of bytes allocated beyond the end of the manifest, for the records of new tables
	discardBytes  = 64 << 10  // number of bytes that are allocated for the file DISCARD; enough for the statistics of 4,096 value logs
	roomInterval  = time.Second
)

// databases contains the *diskBlocks of every open database, by folder.
var databases sync.Map

func newDiskBlocks(folder *os.File) *diskBlocks {
	d := &diskBlocks{folder: pathOf(int(folder.Fd())), logs: map[string]*logBlocks{memtableLog: {}, salvage.ValueLog: {}}}
	databases.Store(d.folder, d)
	return d
}

// pathOf returns the path of an open file, or "" if the system has no /proc.
func pathOf(fd int) string {
	name, _ := os.Readlink("/proc/self/fd/" + strconv.Itoa(fd))
	return name
}

func (d *diskBlocks) close() {
	databases.CompareAndDelete(d.folder, d)
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, l := range d.logs {
		_ = l.file.Close()
		l.file = nil
	}
}

// allocateLogs allocates the disk blocks that a transaction needs in the logs. The caller must call done when the
// transaction has ended.
func (d *diskBlocks) allocateLogs(b *batch) (done func(), err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	bytes := logBytes(b)
	for kind, n := range bytes {
		if err := d.logs[kind].preallocate(n); err != nil {
			return nil, err
		}
	}
	for kind, n := range bytes {
		d.logs[kind].pending += n
	}
	return func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		for kind, n := range bytes {
			d.logs[kind].pending -= n
		}
	}, nil
}

// logBytes returns, for each kind of log, the maximum number of bytes that a batch adds to it.
func logBytes(b *batch) map[string]int64 {
	const (
		frame = 34  // maximum size in bytes of the header, version and checksum of an entry
		end   = 256 // maximum size in bytes of the entry that ends a transaction
	)
	values := int64(0)
	count := func(key int, value []byte) {
		if len(value) >= valueThreshold {
			values += int64(key + len(value) + frame)
		}
	}
	for key, c := range b.changes {
		count(len(key), c.value)
	}
	for _, p := range b.run {
		count(len(p.key), p.value)
	}
	return map[string]int64{memtableLog: b.weight.bytes + frame*b.weight.entries + end, salvage.ValueLog: values}
}

func (l *logBlocks) preallocate(bytes int64) error {
	if more := l.written + bytes - l.allocated; l.file != nil && more > 0 {
		more = max(more, logStep)
		if err := allocate(l.file, l.allocated, more); isFullDisk(err) {
			return err
		}
		l.allocated += more
	}
	l.written += bytes
	return nil
}

// preallocateIfNew is called before Badger maps a file for writing. If the file is new, it allocates the file's disk
// blocks.
func (d *diskBlocks) preallocateIfNew(name string) {
	f, err := os.OpenFile(name, os.O_RDWR, 0)
	if err != nil {
		return
	}
	info, err := f.Stat()
	isNew, kind := err == nil && diskSpace(info) == 0, filepath.Ext(name)
	if isNew && d.logs[kind] != nil {
		d.startLog(f, kind)
		return
	}
	defer f.Close()
	switch {
	case filepath.Base(name) == "DISCARD":
		allocateWhenFree(f, 0, discardBytes)
	case isNew:
		allocateWhenFree(f, 0, info.Size())
		d.preallocateManifest()
	}
}

// startLog records that Badger now appends to the log f, and allocates its first blocks. These include room for all
// transactions in progress, because Badger may write them to the new log.
func (d *diskBlocks) startLog(f *os.File, kind string) {
	d.mu.Lock()
	l := d.logs[kind]
	_ = l.file.Close()
	l.file, l.written = f, logHeader+l.pending
	l.allocated = l.written + logStep
	size := l.allocated
	d.mu.Unlock()
	allocateWhenFree(f, 0, size)
}

// preallocateManifest allocates disk blocks beyond the end of the manifest. Badger appends to the manifest without a
// memory map, so a full disk would not end the process. However, it could leave half a record at the end, and Badger
// cannot read such a manifest.
func (d *diskBlocks) preallocateManifest() {
	f, err := os.OpenFile(filepath.Join(d.folder, badger.ManifestFilename), os.O_WRONLY, 0)
	if err != nil {
		return
	}
	defer f.Close()
	if info, err := f.Stat(); err == nil {
		allocateWhenFree(f, info.Size(), manifestBytes)
	}
}

func allocate(f *os.File, from, size int64) error {
	for {
		err := unix.Fallocate(int(f.Fd()), unix.FALLOC_FL_KEEP_SIZE, from, size)
		if !errors.Is(err, unix.EINTR) {
			return err
		}
	}
}

// allocateWhenFree allocates disk blocks. If the disk is full, it waits until there is space.
func allocateWhenFree(f *os.File, from, size int64) {
	for isFullDisk(allocate(f, from, size)) {
		time.Sleep(roomInterval)
	}
}

func isFullDisk(err error) bool { return errors.Is(err, unix.ENOSPC) || errors.Is(err, unix.EDQUOT) }

// prepareMapping implements PrepareMapping.
func prepareMapping(fd int) {
	name := pathOf(fd)
	if d, ok := databases.Load(filepath.Dir(name)); ok {
		d.(*diskBlocks).preallocateIfNew(name)
	}
}
