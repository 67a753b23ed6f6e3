//go:build wasip1

package main

import (
	"encoding/json"
	"runtime"
	"sync"

	"cairn/lab/class/handmine"
)

// The chapters about mining have networks of their own, so they do not disturb the simulation.
var (
	search  = handmine.Search{Yield: runtime.Gosched} // WebAssembly has no preemption
	forgery = handmine.Forgery{Yield: runtime.Gosched}

	mining  sync.Mutex // guards search and forgery
	pending int        // number of requests in the background
)

// mine returns the state of the chapter about mining. The buffer input contains the request.
//
//go:wasmexport mine
func mine(background bool) int64 { return answer(search.State, background) }

// forge returns the state of the chapter about forging. The buffer input contains the request.
//
//go:wasmexport forge
func forge(background bool) int64 { return answer(forgery.State, background) }

// resume lets the requests in the background run for a few hundred hashes, and returns how many have not ended.
//
//go:wasmexport resume
func resume() int64 {
	runtime.Gosched()
	return result(pending, nil)
}

// answer calls f with the JSON value in the buffer input, and returns its result. In the background, f runs during
// the calls of resume, and its result is dropped: repeating the request then returns it quickly.
func answer[Request, Result any](f func(Request) (Result, error), background bool) int64 {
	var request Request
	if err := json.Unmarshal(input, &request); err != nil {
		return result(nil, err)
	}
	call := func() (Result, error) {
		mining.Lock()
		defer mining.Unlock()
		return f(request)
	}
	if !background {
		return result(call())
	}
	pending++
	go func() {
		_, _ = call()
		pending--
	}()
	return result(nil, nil)
}
