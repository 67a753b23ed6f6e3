package sha256d

import (
	"errors"
	"fmt"
	"slices"
)

// tail is the offset of the last 16 bytes of a header. They are the same in all headers of a family, and are hashed
// in the second SHA-256 block.
const tail = 64

// MaxFamily is the maximum number of headers in a family.
const MaxFamily = portion

// Hit is a nonce with which a header of a family reaches the target. Header is the index of that header.
type Hit struct {
	Header int
	Nonce  uint32
}

// Family is a group of headers that differ only before their last 16 bytes. Miners make such headers from a single
// one by rolling the version (BIP320). Searching them together takes less work, because the message words of each
// nonce, a sixth of all work, are computed once for all headers. This technique is known as AsicBoost.
//
// A Family is immutable, so several goroutines may search it at the same time.
type Family struct {
	jobs  []*Job
	feeds []feed // data of all jobs for assembly, contiguous in memory
}

// NewFamily prepares a search for nonces with which any of the headers reaches the target. It ignores the nonces that
// the headers contain. It returns an error if there are no headers, if there are more than MaxFamily, or if their
// last bytes before the nonce differ.
func NewFamily(headers []Header, target *Target) (*Family, error) {
	if len(headers) == 0 || len(headers) > MaxFamily {
		return nil, fmt.Errorf("sha256d: a family of %d headers, want 1 to %d", len(headers), MaxFamily)
	}
	f := new(Family)
	for i := range headers {
		if !slices.Equal(headers[i][tail:nonceAt], headers[0][tail:nonceAt]) {
			return nil, errors.New("sha256d: the headers of a family end differently")
		}
		job := NewJob(&headers[i], target)
		f.jobs = append(f.jobs, job)
		f.feeds = append(f.feeds, job.feed)
	}
	return f, nil
}

// Search tries n nonces with every header, starting with first, as [Job.Search] does with one header. It appends the
// hits to the given slice, and returns the extended slice. It uses the kernel that is fastest on this machine for
// this number of headers. The kernel determines whether hits are ordered by nonce or by header.
func (f *Family) Search(first uint32, n uint64, hits []Hit) []Hit {
	return f.searchAndVerify(tried().fastest(len(f.jobs)), first, n, hits)
}

func (f *Family) searchAndVerify(k Kernel, first uint32, n uint64, hits []Hit) []Hit {
	known := len(hits)
	hits = f.name(k, first, min(n, nonces), hits)
	confirmed := hits[:known]
	for _, hit := range hits[known:] {
		if f.jobs[hit.Header].meetsTarget(hit.Nonce) {
			confirmed = append(confirmed, hit)
		}
	}
	return confirmed
}

// name searches with kernel k. It appends the hits to the given slice without verifying them, and returns the
// extended slice. A family of one header is searched as a Job.
func (f *Family) name(k Kernel, first uint32, n uint64, hits []Hit) []Hit {
	if k.SearchFamily != nil && len(f.jobs) > 1 {
		return k.SearchFamily(f, first, n, hits)
	}
	var found []uint32
	for i, job := range f.jobs {
		found = k.Search(job, first, n, found[:0])
		for _, nonce := range found {
			hits = append(hits, Hit{i, nonce})
		}
	}
	return hits
}
