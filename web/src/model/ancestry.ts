// How blocks are related. The page may lack long stretches of a chain, so a missing link proves nothing.

export interface Linked<B> {
  height: number
  parent?: B
  older?: B // the nearest known ancestor, if the parent is missing
}

/** Returns the nearest known ancestor of a block. */
export const below = <B extends Linked<B>>(block: B): B | undefined => block.parent ?? block.older

/** Returns the last block of a branch that is at most at the given height, or undefined if that block is missing. */
export function ancestor<B extends Linked<B>>(tip: B | undefined, height: number): B | undefined {
  let block = tip
  while (block && block.height > height) block = below(block)
  return block === tip || block?.height === height ? block : undefined
}

/** Reports whether `block` is known to be `tip` or one of its ancestors. */
export const contains = <B extends Linked<B>>(tip: B | undefined, block: B): boolean =>
  ancestor(tip, block.height) === block

/** Returns the latest common ancestor of two blocks, or undefined if it is unknown. */
export function forkPoint<B extends Linked<B>>(a: B | undefined, b: B | undefined): B | undefined {
  let aboveA: B | undefined
  let aboveB: B | undefined
  while (a && b && a !== b) {
    if (a.height >= b.height) {
      aboveA = a
      a = below(a)
    } else {
      aboveB = b
      b = below(b)
    }
  }
  if (!a || !b) return undefined
  const mayShareMore = aboveA && aboveB && [aboveA, aboveB].some((above) => !isChild(above, a))
  return mayShareMore ? undefined : a
}

/** Reports whether a block directly follows its nearest known ancestor. */
const isChild = <B extends Linked<B>>(block: B, of: B): boolean => block.parent === of || block.height === of.height + 1

/** Reports whether two blocks are known to be on different branches. */
export function areRivals<B extends Linked<B>>(a: B | undefined, b: B | undefined): boolean {
  const root = forkPoint(a, b)
  return !!root && root !== a && root !== b
}

/** Records that a block descends from another, by merging the known ancestors of both. */
export function link<B extends Linked<B>>(upper: B | undefined, lower: B | undefined): void {
  while (upper && lower && upper.height > lower.height) {
    const next = below(upper)
    if (next && next.height >= lower.height) upper = next
    else {
      upper.older = lower
      upper = lower
      lower = next
    }
  }
}

/** Returns the blocks that suffice to relate two tips: these, their fork point, and its child on each branch. */
export function landmarks<B extends Linked<B>>(a: B, b: B): B[] {
  const root = forkPoint(a, b)
  return root ? [a, b, root, ...[a, b].flatMap((tip) => ancestor(tip, root.height + 1) ?? [])] : [a, b]
}
