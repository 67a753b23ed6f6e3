package daemon

import (
	"cairn/chain"
	"cairn/daemon/internal/eventloop"
	"cairn/store"
)

// runConfig is the Config of a running daemon. Only the event loop may commit, or read the chain without a snapshot, so
// Config.Store is nil, and a narrower store takes its name.
type runConfig struct {
	Config
	Store sharedStore
}

func newRunConfig(cfg Config, loop *eventloop.Loop) runConfig {
	shared := isolatedStore{cfg.Store, loop}
	cfg.Store = nil
	return runConfig{cfg, shared}
}

// sharedStore lists the methods of a Store that any goroutine may call at any time.
type sharedStore interface {
	Reader() (*store.Reader, error)
	BodyBytes(chain.Hash) ([]byte, error)
	Get(name string) (value []byte, ok bool, err error)
	Put(name string, value []byte) error
	ReadFile(name string) ([]byte, error)
	WriteFile(name string, data []byte) error
	SyncDrive() error
}

// isolatedStore is a sharedStore whose readers never see a long reorganisation half done.
type isolatedStore struct {
	sharedStore
	loop *eventloop.Loop
}

func (s isolatedStore) Reader() (*store.Reader, error) { return s.loop.Reader() }
