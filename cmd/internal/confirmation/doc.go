// Package confirmation waits until payments are confirmed, final or ruled out (Waiter), and has the words with which
// all commands describe a depth, a risk and a verdict (Claim, FormatRisk).
package confirmation
