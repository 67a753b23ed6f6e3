// Selects what each side of a cut or a conflict knows about the validators' votes.
import type { Finality } from '../sources/rpcTypes'
import type { Beliefs } from './beliefs'

export interface SideVotes extends Finality {
  node: string // the honest node that stands for the side
  voters: string[] // those behind the rest of this state; empty if they are unknown
}

/** Returns the state of one honest node per side. After a conflict, the sides are the two final blocks. */
export function votesBySide({ moment: { nodes }, sides }: Beliefs): SideVotes[] {
  const views = sides.map((side) => {
    const others = sides.flatMap((s) => (s === side ? [] : s.map((i) => nodes[i].name)))
    return side.flatMap((i) => {
      const { name, finality, behaviour, stopped } = nodes[i]
      return finality && !behaviour && !stopped ? { ...finality, node: name, voters: votersOf(finality, others) } : []
    })
  })
  const halted = views.flat().filter((v) => v.rival)
  if (halted.length > 0) return [...new Map(halted.map((v) => [v.final.hash, v])).values()].slice(0, 2)
  return views.flatMap((side) => side[0] ?? [])
}

/**
 * A node reports the last votes that it has seen, however old. They are omitted if they are not the reason for its stall,
 * or if they are from before the cut, because a node on another side has cast one.
 */
function votersOf({ final, votes, rival, stall, too_few }: Finality, otherSides: string[]): string[] {
  if (rival) return final.voters
  const { voters } = votes ?? final
  const areOutdated = (stall && !too_few) || voters.some((name) => otherSides.includes(name))
  return areOutdated ? [] : voters
}
