//go:build !purego

package sha256d

import "golang.org/x/sys/cpu"

func init() {
	known = append(known, sha2)
}

// sha2 interleaves two hashes on ARMv8's SHA-256 instructions.
var sha2 = Kernel{Name: "sha2", Available: func() bool { return cpu.ARM64.HasSHA2 }, Search: searchSHA2, SearchFamily: searchFamilySHA2}

//go:noescape
func scanSHA2(feed *feed, first uint32, masks *uint16, n int)

func searchSHA2(j *Job, first uint32, n uint64, hits []uint32) []uint32 {
	var s sweep
	for s.begin(1, first, n); s.next(); hits = s.collect(hits) {
		scanSHA2(&j.feed, s.first, &s.masks[0], s.batches())
	}
	return hits
}

//go:noescape
func scanFamilySHA2(feed *feed, first uint32, masks *uint16, n, wide int)

func searchFamilySHA2(f *Family, first uint32, n uint64, hits []Hit) []Hit {
	var s sweep
	for s.begin(len(f.feeds), first, n); s.next(); {
		scanFamilySHA2(&f.feeds[0], s.first, &s.masks[0], s.batches(), s.wide)
		for header, nonce := range s.portionHits() {
			hits = append(hits, Hit{header, nonce})
		}
	}
	return hits
}
