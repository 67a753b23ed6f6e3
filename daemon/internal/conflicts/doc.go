// Package conflicts finds a transaction and the transactions that conflict with it, on all branches and in the mempool.
//
// To rule a transaction out, a Search looks among its undone ancestors for one that has a rival, or is the reward of a
// stale block. The number of rewards does not matter, because one stale reward ends the search. If it reaches
// txstate.SearchLimits without a result, a second search of that size begins with the nearest ancestors of all inputs.
// If both reach the limits, the state is unknown.
//
// Two further limits keep queries cheap:
//
//   - If our branch does not exclude the transaction, the search on other branches ends after maxLiveTxs ancestors in
//     our chain or mempool, or after maxLiveCoins coins. The depth there is then unknown instead of 0 or -1.
//   - If a stale reward rules the transaction out, a rival that is over 1,000 ancestors away may not be named.
package conflicts
