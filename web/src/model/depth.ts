// The depth of a payment or block on a branch, as package converge defines it. Both must pass the cases in
// converge/testdata/depths.json.

/** What a source knows about blocks and payments. Payments are identified by their IDs. */
export interface Ledger<B extends { height: number }> {
  ancestor(tip: B, height: number): B | undefined
  blocksWith(payment: string): B[]
  /** Returns the other payments that spend one of the payment's coins. */
  rivals(payment: string): string[]
  /** Returns, for each block reward that the payment spends, the known blocks that contain the reward. */
  rewards(payment: string): B[][]
  /** Returns the payments that create the coins that the payment spends. */
  parents(payment: string): string[]
}

/** Returns a block's depth below `tip`: 0 if the block builds on `tip`, and -1 if it is on another branch. */
export function blockDepth<B extends { height: number }>(ledger: Ledger<B>, block: B, tip: B): number {
  if (ledger.ancestor(tip, block.height) === block) return tip.height - block.height + 1
  return ledger.ancestor(block, tip.height) === tip ? 0 : -1
}

/**
 * Returns a payment's depth below `tip`: -1 if the branch confirms a rival of it or of one of its ancestors, or excludes
 * a reward that it needs.
 */
export function paymentDepth<B extends { height: number }>(ledger: Ledger<B>, payment: string, tip: B): number {
  const confirmations = (id: string): number => {
    const block = ledger.blocksWith(id).find((b) => ledger.ancestor(tip, b.height) === b)
    return block ? tip.height - block.height + 1 : 0
  }
  const depth = confirmations(payment)
  if (depth > 0) return depth
  const excluded = (reward: B[]) => reward.length > 0 && reward.every((b) => blockDepth(ledger, b, tip) < 0)
  const unconfirmed = new Set([payment]) // grows while the loop runs
  for (const id of unconfirmed) {
    if (ledger.rivals(id).some((rival) => confirmations(rival) > 0) || ledger.rewards(id).some(excluded)) return -1
    for (const parent of ledger.parents(id)) if (confirmations(parent) === 0) unconfirmed.add(parent)
  }
  return 0
}
