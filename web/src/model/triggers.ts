// Suggests events that trigger a Byzantine node's behaviour, such as a payment by the victim of a censoring node.
import type { Network } from '../sources/source'
import type { Store } from './store'
import { behaviourOf, ownNodes } from './topology'

export interface Trigger {
  label: string
  events: string[] // as for Store.applyEvents
}

const one = 'as #1'
const rival = 'as #2 with the coin of #1'

export function triggerFor(store: Store, network: Network, name: string, behaviour: string): Trigger | undefined {
  const { faults } = network
  const [kind, victim] = behaviourOf(network, name, behaviour)
  const [a, b, ...more] = ownNodes(network)
    .map((n) => n.name)
    .filter((n) => n !== name && n !== victim && !faults.down.includes(n) && !faults.paused.includes(n))
  const doubleSpend = (first: string, second: string) => [`${name} pays ${first}`, `${name} pays ${second}`]
  if (!a) return undefined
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
    case 'eclipsing':
      return faults.links.some((l) => l.cut && l.from === victim)
        ? undefined
        : {
            label: `Cut ${victim} off from the others`,
            events: [`cut ${victim} | ${[a, b, ...more].filter(Boolean).join(' ')}`],
          }
  }
  return undefined
}
