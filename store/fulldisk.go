package store

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"

	"cairn/chain"
	"cairn/store/salvage"
)

// On a full disk, the database is opened read-only, so that a node can start and answer queries. Badger then neither
// flushes nor compacts. Once there is enough space, Room reopens the database for writing.

// openFull prepares a database on a full disk, to open it read-only.
func openFull(c Config, full *FullError) (Config, error) {
	if runtime.GOOS == "windows" { // Badger has no read-only mode on Windows
		return c, full
	}
	c.full = full
	return c, trimMemtables(filepath.Join(c.Dir, databaseFolder))
}

// trimMemtables truncates the logs of memory tables after their last complete transaction. This is necessary because
// Badger creates logs that are longer than their content, and cannot open such a log read-only.
func trimMemtables(folder string) error {
	logs, err := fs.Glob(os.DirFS(folder), "*.mem")
	if err != nil {
		return err
	}
	for _, log := range logs {
		name := filepath.Join(folder, log)
		end, err := salvage.CheckMemtableLog(name, map[uint64]bool{})
		if err == nil && end == salvage.LogHeader {
			err = os.Remove(name)
		} else if err == nil {
			err = os.Truncate(name, end)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// keepReserve creates a file that only reserves disk space. When a node starts on a full disk, it deletes the file,
// to make room for small files such as the cookie. If the disk has no space for the reserve, the node runs without
// it.
func keepReserve(folder string) {
	name := filepath.Join(folder, reserveFile)
	if _, err := os.Stat(name); err != nil {
		_ = os.WriteFile(name, make([]byte, reserveBytes), 0o600)
	}
}

// Room returns a *FullError if the disk does not have the space that a node needs to accept blocks and payments. If
// there is enough space and the database is open read-only, Room reopens it for writing.
func (b *Badger) Room() error {
	readOnly := false
	err := b.whileOpen(func() error {
		readOnly = b.readOnly != nil
		return b.files.space.require(intakeRoom)
	})
	if err != nil || !readOnly {
		return err
	}
	return b.openForWriting()
}

// openForWriting reopens a read-only database for writing. It waits for calls in progress. Open Readers remain valid,
// because nothing was written in the meantime. If openForWriting fails, the store is closed, and Why returns the
// reason.
func (b *Badger) openForWriting() error {
	b.open.Lock()
	defer b.open.Unlock()
	if b.closed || b.readOnly == nil {
		return nil
	}
	b.readers.releaseSnapshots()
	b.latest.replace(nil)
	err := b.files.closeWithoutHanging()
	if err == nil {
		err = b.reopenWritable()
	}
	if err != nil {
		err = nameRefusal(b.cfg.Dir, err)
		b.closed = true
		b.markBroken(err)
		return errors.Join(err, b.files.lock.Release())
	}
	b.readers.renewSnapshots(&b.latest)
	return nil
}

func (b *Badger) reopenWritable() error {
	b.cfg.full, b.readOnly = nil, nil
	if err := b.files.open(b.cfg); err != nil {
		return err
	}
	b.layers, b.flushTarget = nil, chain.Hash{} // startWriteBack, which is called below, derives the unflushed changes again
	if err := b.refreshSnapshot(); err != nil {
		return err
	}
	if err := b.startWriteBack(b.cfg); err != nil {
		return errors.Join(err, b.files.closeWithoutHanging())
	}
	b.files.setFailureHandler(b.markBroken)
	return nil
}
