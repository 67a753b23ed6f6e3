// What a list of payments says while it is empty.
import type { ComponentChildren } from 'preact'
import { useStore } from '../hooks/common'
import { arePaymentsLoading } from '../model/payments'
import { t } from '../text/catalogue'
import { formatNumber } from '../text/format'
import { names, unrecordedNodes } from '../text/status'

/** Shows its children only if it is known that there have been no payments. */
export function NoPayments({ class: kind, children }: { class: string; children: ComponentChildren }) {
  const store = useStore()
  const { source, timeline } = store
  if (store.isBeforeRecord()) return <p class={kind}>{t('That time is not recorded.')}</p>
  const unrecorded = unrecordedNodes(store)
  if (unrecorded.length > 0)
    return <p class={kind}>{t('That time is not recorded for {nodes}.', { nodes: names(unrecorded) })}</p>
  if (timeline.lost) return <p class={kind}>The payments are unknown.</p>
  if (arePaymentsLoading(store)) return null
  const unheard = source.real ? timeline.nodes().filter((p) => p.own && p.tipChanges.length === 0) : []
  if (unheard.length > 0) return <p class={kind}>The payments of {names(unheard)} are unknown.</p>
  const first = source.real ? timeline.firstHeight() : 0
  return (
    <p class={kind}>{first > 1 ? `None since block ${formatNumber(first)}. Older ones are not listed.` : children}</p>
  )
}
