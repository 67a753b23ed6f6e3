package node

import "cairn/chain"

// A headersAnswer is an answer to WantHeaders that the fetcher has screened.
type headersAnswer struct {
	from     Peer
	admitted []chain.Header // the headers that may enter the tree

	branch     *longBranch // the peer's long branch; nil if it has none
	weighed    bool        // whether the answer has advanced the first pass of that branch
	checkpoint *entry      // in the second pass, the last checkpoint that was in the tree; otherwise nil
}

// addedHeaders is the result of adding the admitted headers to the tree.
type addedHeaders struct {
	last    *entry        // last accepted header; nil if there is none
	refused *chain.Header // first header that the node did not accept; nil if it accepted all
	grew    bool          // whether the tree has grown
}
