// The tree of the store's selected time. Dragging it moves through time.
import { useRef } from 'preact/hooks'
import { useStore } from '../hooks/common'
import { usePan } from '../hooks/usePan'
import type { Beliefs } from '../model/beliefs'
import { branchesOf } from '../model/branches'
import { paymentText } from '../model/payments'
import { ownLabel } from '../model/transaction'
import { storyRange, timeRange } from '../model/treeRange'
import { t } from '../text/catalogue'
import { Tree } from './Tree'

interface Props {
  beliefs: Beliefs
  marked?: string[] // IDs of the payments whose blocks get a note, in addition to the picked payment
  named?: number[] // heights of the blocks that the heading is about
}

export function ForkTree({ beliefs, marked = [], named = [] }: Props) {
  const store = useStore()
  const { timeline, picked } = store
  const box = useRef<HTMLDivElement>(null)
  usePan(box, store)
  const notes = Object.fromEntries(
    (picked ? [...marked, picked] : marked).map((id) => {
      const { from, to, memo } = paymentText(timeline, id)
      return [id, memo || (from === ownLabel ? `you pay ${to}` : t('{from} pays {to}', { from, to }))]
    }),
  )
  const { heights, ...range } =
    store.zoomed || store.source.run ? timeRange(store, beliefs) : storyRange(store, beliefs, named)
  return (
    <div class="draggable" ref={box}>
      <Tree branches={branchesOf(beliefs, { notes, heights })} {...range} links />
    </div>
  )
}
