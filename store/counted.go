package store

import "cairn/store/readcount"

// A countedSnapshot adds its reads to readcount.Keys.
type countedSnapshot struct{ snapshot }

func (c countedSnapshot) get(key []byte) ([]byte, error) {
	readcount.Keys.Add(1)
	return c.snapshot.get(key)
}

func (c countedSnapshot) each(s span, f func(key, value []byte) error) error {
	return c.snapshot.each(s, func(key, value []byte) error {
		readcount.Keys.Add(1)
		return f(key, value)
	})
}
