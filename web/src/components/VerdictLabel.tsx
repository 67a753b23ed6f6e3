// The verdict on a payment, for the live page of a node or lab.
import { useStore } from '../hooks/common'
import type { Verdict } from '../model/nodeVerdicts'
import { isVerdictLoading, paymentVerdict } from '../model/verdict'
import { t } from '../text/catalogue'

export function VerdictLabel({ id }: { id: string }) {
  const store = useStore()
  const { timeline } = store
  const verdict = paymentVerdict(store, id)
  if (timeline.lost) return <b class="outcome">{t('unknown')}</b>
  if (isVerdictLoading(store, id)) return <b class="outcome">…</b>
  return (
    <b class="outcome" data-outcome={verdict.outcome}>
      {describeVerdict(verdict)}
    </b>
  )
}

export function describeVerdict({ outcome, alone }: Verdict): string {
  switch (outcome) {
    case 'final':
      return t('final')
    case 'confirmed':
      return alone ? t('confirmed on this node only') : t('confirmed')
    case 'ruled out':
      return alone ? t('ruled out on this node only') : t('ruled out')
    case 'not yet':
      return t('not yet')
  }
}
