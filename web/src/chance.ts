// The events that give a Byzantine node the opportunity it needs, such as a payment by its victim.
import { freeName } from './payments'
import { conduct } from './scene'
import type { Network } from './source'
import type { Store } from './view'

export interface Chance {
  label: string
  events: () => string[]
}

export function chance(store: Store, network: Network, name: string, behaviour: string): Chance | undefined {
  const { nodes, faults } = network
  const [kind, victim] = conduct(network, name, behaviour)
  const [a, b, ...more] = nodes
    .map((n) => n.name)
    .filter((n) => n !== name && n !== victim && !faults.down.includes(n) && !faults.paused.includes(n))
  const twice = (first: string, second: string) => {
    const [one, other] = [freeName(store.record), freeName(store.record)]
    return [
      `${name} pays ${first.replace('#', one)}`,
      `${name} pays ${second.replace('#', `${other} with the coin of ${one}`)}`,
    ]
  }
  if (!a) return undefined
  switch (kind) {
    case 'equivocating': {
      if (!b || faults.links.length > 0) return undefined
      // The gossip of real nodes reaches all peers. So each payment is handed to another node, before it can hear of the other payment.
      const events = () =>
        store.source.time
          ? twice(`${a} 5 as #`, `${b} 5 as #`)
          : ['slow by 5s', ...twice(`${a} 5 as # via ${a}`, `${b} 5 as # via ${b}`), 'heal']
      return { label: `Let it pay ${a} and ${b} with one coin`, events }
    }
    case 'double-spending':
      return { label: `Let it buy from ${a}`, events: () => twice(`${a} 100 as # via ${a}`, `${name} 100 as #`) }
    case 'censoring':
      return { label: `Pay from ${victim}`, events: () => [`${victim} pays ${a} 5 as ${freeName(store.record)}`] }
    case 'eclipsing':
      return faults.links.some((l) => l.cut && l.from === victim)
        ? undefined
        : {
            label: `Cut ${victim} off from the others`,
            events: () => [`cut ${victim} | ${[a, b, ...more].filter(Boolean).join(' ')}`],
          }
  }
  return undefined
}
