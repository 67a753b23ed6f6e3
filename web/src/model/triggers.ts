// Suggests events that trigger a Byzantine node's behaviour, such as a payment by the victim of a censoring node.
import type { Network } from '../sources/source'
import type { Store } from './store'
import { behaviourOf, isStopped, ownNodes, sendersTo } from './topology'

export interface Trigger {
  label: string
  events: string[] // as for Store.applyEvents
}

const one = 'as #1'
const rival = 'as #2 with the coin of #1'

/** `isWaiting` says whether the node has acted honestly so far. */
export function triggerFor(store: Store, network: Network, name: string, isWaiting: boolean): Trigger | undefined {
  const { faults } = network
  const [kind, victim] = behaviourOf(network, name, faults.behaviours[name])
  const others = ownNodes(network)
    .map((n) => n.name)
    .filter((n) => n !== name && n !== victim && !isStopped(faults, n))
  const [a, b] = others
  const doubleSpend = (first: string, second: string) => [`${name} pays ${first}`, `${name} pays ${second}`]
  if (!a || isStopped(faults, victim)) return undefined
  // An eclipsing node deviates with the first block, whether or not its victim still hears the others.
  if (kind === 'eclipsing' && sendersTo(network, victim, 'live')?.some((sender) => sender !== name))
    return { label: `Cut ${victim} off from the others`, events: [`cut ${victim} | ${others.join(' ')}`] }
  if (!isWaiting) return undefined
  switch (kind) {
    case 'equivocating': {
      if (!b || faults.links.length > 0) return undefined
      // A real node relays to all of its peers, so it cannot equivocate. Instead, slow the links and submit each
      // payment to a different node.
      const events = store.source.time
        ? doubleSpend(`${a} 5 ${one}`, `${b} 5 ${rival}`)
        : ['slow by 5s', ...doubleSpend(`${a} 5 ${one} via ${a}`, `${b} 5 ${rival} via ${b}`), 'heal']
      return { label: `Let it pay ${a} and ${b} with one coin`, events }
    }
    case 'double-spending':
      return { label: `Let it buy from ${a}`, events: doubleSpend(`${a} 100 ${one} via ${a}`, `${name} 100 ${rival}`) }
    case 'censoring':
      return {
        label: `Pay from ${victim}`,
        events: [`${victim} pays ${a} 5 ${one}`],
      }
  }
  return undefined
}
