// The verdict on a payment, and its risk.
import { useStore } from '../hooks/common'
import { listedDepth } from '../model/lastDepth'
import type { Verdict } from '../model/nodeVerdicts'
import type { Store } from '../model/store'
import { isBlockInTransit, isVerdictLoading, isVerdictUnknown, paymentRisk, paymentVerdict } from '../model/verdict'
import { t } from '../text/catalogue'
import { formatRisk } from '../text/format'

export function VerdictLabel({ id }: { id: string }) {
  const store = useStore()
  const verdict = paymentVerdict(store, id)
  if (verdict.isLast) return <b class="outcome">{describeVerdict(verdict)}</b>
  if (isVerdictUnknown(store, id)) return <b class="outcome">{t('unknown')}</b>
  if (isVerdictLoading(store, id)) return <b class="outcome">…</b>
  return (
    <b class="outcome" data-outcome={verdict.outcome}>
      {describeVerdict(verdict)}
    </b>
  )
}

export const riskMeaning =
  'How likely an attacker with a tenth of all work ever undoes it, if he starts when the payment is made'

/**
 * Describes the risk of a payment that is in a block, and not decided for good. Otherwise it returns '', as it does
 * while the risk only waits for the block to reach all nodes.
 */
export function describeRisk(store: Store, id: string): string {
  const { outcome, loading, mayBeFinal } = paymentVerdict(store, id)
  const isInBlock = store.timeline.shownNodes().some((p) => (listedDepth(store, id, p) ?? 0) > 0)
  if (loading || mayBeFinal || !isInBlock || outcome === 'final' || outcome === 'ruled out') return ''
  const risk = paymentRisk(store, id)
  if (risk !== undefined) return formatRisk(risk)
  return isBlockInTransit(store, id) ? '' : 'unknown'
}

export function describeVerdict(verdict: Verdict): string {
  if (verdict.isLast) return t('{state} when last heard', { state: describeOutcome(verdict) })
  if (!verdict.mayBeFinal) return describeOutcome(verdict)
  const gap = t('finality not recorded')
  return verdict.outcome === 'not yet' ? gap : `${describeOutcome(verdict)}; ${gap}`
}

function describeOutcome({ outcome, alone }: Verdict): string {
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
