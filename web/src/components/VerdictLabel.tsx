// The verdict on a payment, and its risk.
import { useStore } from '../hooks/common'
import { listedDepth } from '../model/lastDepth'
import type { Verdict } from '../model/nodeVerdicts'
import type { Store } from '../model/store'
import { isVerdictLoading, paymentRisk, paymentVerdict } from '../model/verdict'
import { t } from '../text/catalogue'
import { formatRisk } from '../text/format'

export function VerdictLabel({ id }: { id: string }) {
  const store = useStore()
  const { timeline } = store
  const verdict = paymentVerdict(store, id)
  if (timeline.lost || store.isBeforeRecord()) return <b class="outcome">{t('unknown')}</b>
  if (isVerdictLoading(store, id)) return <b class="outcome">…</b>
  return (
    <b class="outcome" data-outcome={verdict.outcome}>
      {describeVerdict(verdict)}
    </b>
  )
}

export const riskMeaning =
  'How likely an attacker with a tenth of all work ever undoes it, if he starts when the payment is made'

/** Describes the risk of a payment that is in a block, and not decided for good. Otherwise it returns ''. */
export function describeRisk(store: Store, id: string): string {
  const { outcome, loading } = paymentVerdict(store, id)
  const isInBlock = store.timeline.shownNodes().some((p) => (listedDepth(store, id, p) ?? 0) > 0)
  if (loading || !isInBlock || outcome === 'final' || outcome === 'ruled out') return ''
  const risk = paymentRisk(store, id)
  return risk === undefined ? 'unknown' : formatRisk(risk)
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
