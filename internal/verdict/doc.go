// Package verdict decides what a node may claim about a payment or block: that it is confirmed, final or ruled out, or
// not yet any of these. It also gives the risk of a reversal, or the reason why no risk is known.
//
// Commands, RPC methods and the page only show the result of Of. It follows three rules:
//
//   - "No" needs the same evidence as "yes": a rival must have the requested depth on the requested nodes.
//   - Less knowledge never gives a stronger claim: a node that is silent counts against every claim.
//   - A risk assumes that all honest miners extend the payment's branch, so there is none if the node has a reason to
//     doubt that.
package verdict
