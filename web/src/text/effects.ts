// Says what a Byzantine node's behaviour has achieved, or what follows from it.
import { paymentText } from '../model/payments'
import type { Store } from '../model/store'
import { finalDepth } from '../model/timeline'
import { faultsAt, isStopped, noFaults, sendersTo } from '../model/topology'
import type { SummaryAttack } from '../sources/goTypes'
import type { Network } from '../sources/source'
import { describeAbsence, listNodes } from './status'

interface Facts {
  store: Store
  network: Network
  name: string // of the Byzantine node
  victim: string
  attack?: SummaryAttack // as the node has last recorded it
}

const effects: { [kind: string]: (facts: Facts) => string } = {
  selfish: () => 'As soon as the others catch up, it publishes its branch, and their work is lost.',
  withholding: () => 'Without that payment, the others cannot check the block, so they do not build on it.',
  equivocating: () => 'Only one payment of a coin can last: the one on the branch that wins.',
  lying: () => 'The others count only work that they have checked.',
  spamming: () => 'Its peers ban it as soon as they receive an invalid payment.',
  censoring: ({ victim }) => `Other miners still include them, so ${victim} only waits longer.`,
  eclipsing: describeEclipse,
  'double-spending': describeAttack,
  'double-voting': () => 'Rival blocks can become final only if a third of the validators or more do so.',
}

export const describeEffect = (kind: string, facts: Facts): string => effects[kind]?.(facts) ?? ''

function describeEclipse({ store, network, name, victim }: Facts): string {
  const { at } = store.view
  if (isStopped(faultsAt(network, at) ?? noFaults, victim)) return `${describeAbsence(store, [victim], at)}.`
  const senders = sendersTo(network, victim, at)
  if (!senders) return ''
  const others = senders.filter((sender) => sender !== name)
  if (others.length > 0) return `${victim} still hears ${listNodes(others)}, so it is not eclipsed.`
  if (senders.length === 0) return `${victim} hears no node at all.`
  return `${victim} hears only ${name}, so it misses the blocks of the others.`
}

function describeAttack({ store, name, attack }: Facts): string {
  if (!attack) return ''
  const outcome = describeOutcome(store, name, attack)
  return attack.stage === 'secret'
    ? outcome
    : `${outcome} It attacks only once, until it is made double-spending again.`
}

function describeOutcome(store: Store, name: string, { stage, purchase }: SummaryAttack): string {
  if (!purchase && stage !== 'secret') return 'Its payment is no longer secret.'
  if (!purchase)
    return (
      'It takes the payment for a refund, although it has heard of no purchase. ' +
      `The payee gets nothing until ${name} publishes its branch, or gives up.`
    )
  const { timeline } = store
  const { sum, to } = paymentText(timeline, purchase)
  const subject = sum ? `the purchase for ${sum} from ${to}` : 'the purchase'
  if (stage === 'abandoned') return `The attack on ${subject} has failed.`
  const at = store.time()
  const others = timeline.nodes().filter((p) => p.name !== name && timeline.stateAt(p, at).known)
  const depths = others.map((p) => timeline.depthOn(purchase, p, at) ?? 0)
  if (depths.length > 0 && depths.every((d) => d < 0)) return `Its branch has won, and ${subject} is undone.`
  if (depths.includes(finalDepth)) return `No branch can undo ${subject}, because it is final.`
  return `If its branch wins, ${subject} is undone.`
}
