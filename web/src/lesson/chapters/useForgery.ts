// The student's forged copy of the chain in chapter 2. Package lab/class/handmine documents the fields.
import { useMemo, useState } from 'preact/hooks'
import type { HandmineForgeryState } from '../../sources/goTypes'
import { useChapter, useLesson } from '../useChapter'
import { prefersStill, useFrames } from '../useRun'
import { firstAmount } from './mining'

/** Returns the tries per ms to show. A long search speeds up. */
const pace = (nonce: number): number => 2 + nonce / 4000

export function useForgery() {
  const { engine } = useLesson()
  const { work, save, student: seed } = useChapter<{ amount: number; blocks: number }>()
  const { amount, blocks } = work.data ?? { amount: firstAmount, blocks: 0 }
  const [limit, setLimit] = useState(0) // number of tries to show; 0 shows all
  const state = useMemo(
    () =>
      engine.callJson<HandmineForgeryState>(
        'forge',
        JSON.stringify({ seed, amount, blocks, tries: Math.floor(limit) }),
      ),
    [engine, seed, amount, blocks, limit],
  )
  const broken = state.copy.find((b) => !b.counts)
  const mining = !!broken && state.mined < blocks
  useFrames(mining, (ms) => setLimit(limit + ms * pace(broken!.nonce)))
  const mineAgain = () => {
    setLimit(prefersStill() ? 0 : state.tries + 1)
    save({ data: { amount, blocks: blocks + 1 } })
  }
  const change = (next: number) => save({ step: 0, data: { amount: next, blocks: 0 } })
  return { state, amount, changed: amount !== firstAmount, broken, mining, mineAgain, change }
}
