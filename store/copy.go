package store

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
)

// CopyTo copies the store and its saved mempool to a new data folder, while commits continue. The copy has the keys
// that a crash would have left, so Open recovers its unflushed indexes. After an error, it must be deleted.
func (b *Badger) CopyTo(dir string) (err error) {
	if Exists(dir) {
		return fmt.Errorf("copy the store: %s already contains one", dir)
	}
	target, err := Open(Config{Dir: dir, Params: b.params, Cache: -1})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, target.Close()) }()
	switch pool, err := b.ReadFile(MempoolFile); {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return err
	default:
		if err := target.WriteFile(MempoolFile, pool); err != nil {
			return err
		}
	}
	return b.whileOpen(func() error {
		b.writing.Lock() // a commit may consist of several transactions
		source, end := b.kv.hold()
		b.writing.Unlock()
		defer end()
		return replaceKeys(target.kv, source)
	})
}

// replaceKeys replaces the keys of a new store, those of the genesis block, by the keys of a snapshot.
func replaceKeys(target kvStore, source snapshot) error {
	const batchBytes = 256 << 10 // far below the limits of a transaction
	change, size := newBatch(), 0
	err := target.view(func(s snapshot) error {
		return s.each(span{keys: true}, func(key, _ []byte) error {
			change.remove(key)
			return nil
		})
	})
	if err != nil {
		return err
	}
	err = source.each(span{}, func(key, value []byte) error {
		change.put(key, bytes.Clone(value))
		if size += len(key) + len(value); size < batchBytes {
			return nil
		}
		full := change
		change, size = newBatch(), 0
		return target.write(full)
	})
	if err != nil {
		return err
	}
	return target.write(change)
}
