// The tree of the store's selected time. Dragging it moves through time.
import { useRef } from 'preact/hooks'
import { useStore } from '../hooks/common'
import { usePan } from '../hooks/usePan'
import type { Beliefs } from '../model/beliefs'
import { branchesOf } from '../model/branches'
import { paymentText } from '../model/payments'
import { ownLabel } from '../model/transaction'
import { t } from '../text/catalogue'
import { Tree } from './Tree'

const maxHeights = 2000

/** `marked` lists the IDs of the payments whose blocks get a note, in addition to the picked payment. */
export function ForkTree({ beliefs, marked = [] }: { beliefs: Beliefs; marked?: string[] }) {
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
  // A report, or a view that the user has zoomed, shows all blocks of the visible time range.
  const inRange = store.zoomed || store.source.run ? timeline.blocksBetween(store.leftEdge(), store.time()) : []
  const required = [...inRange.slice(0, 1), ...beliefs.moment.blocksWith(picked)]
  const since = required.length > 0 ? Math.min(...required.map((b) => b.height - 1)) : undefined
  const wanted = since === undefined ? 0 : (beliefs.lead?.height ?? 0) - since + 1
  const branches = branchesOf(beliefs, { notes, heights: Math.min(maxHeights, Math.max(100, wanted)) })
  return (
    <div class="draggable" ref={box}>
      <Tree branches={branches} since={since} links />
    </div>
  )
}
