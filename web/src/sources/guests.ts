// Adds a lab's guests, such as a student's own node, to its network. A guest answers no calls: it reports its tips.
import { totalPower } from '../model/topology'
import type { LabGuest } from './goTypes'
import type { NodeTimeline } from './merge'
import type { Network, NetworkNode } from './source'

const peerOf = (guest: LabGuest): string => `guest ${guest.name}`

/** Returns the network with each guest after its peer. `hashRate` is that of the lab's own nodes. */
export function withGuests(network: Network, guests: LabGuest[], hashRate: number): Network {
  const powerPerHash = totalPower(network.nodes) / (hashRate || Infinity)
  const nodes = network.nodes.flatMap((node): NetworkNode[] => [
    node,
    ...guests
      .filter((g) => g.via === node.name)
      .map((g) => ({ name: g.name, peer: peerOf(g), power: g.hashrate * powerPerHash, via: g.via })),
  ])
  const place = (name: string) => nodes.findIndex((n) => n.name === name)
  const links = network.links.map((ends) => ends.map((i) => network.nodes[i].name))
  return {
    ...network,
    nodes,
    links: [...links, ...guests.map((g) => [g.via, g.name])].map(([a, b]) => [place(a), place(b)]),
    labels: { ...Object.fromEntries(guests.map((g) => [g.address, g.name])), ...network.labels },
  }
}

/** Returns the timeline that a guest would answer with. `peer` is the ID of its peer, if that is running. */
export function guestTimeline(guest: LabGuest, peer: string | undefined, now: number): NodeTimeline {
  const node = (id: string) => ({ id, connected: true, counted: true, ping: 0 })
  return {
    id: peerOf(guest),
    name: guest.name,
    ahead: 0,
    silent: false,
    isGuest: true,
    timeline: {
      cursor: '',
      whole: true,
      now,
      first: 0,
      nodes: [peerOf(guest), peer ?? []].flat().map(node),
      blocks: guest.tips,
      moves: guest.tips.map((tip, i) => [tip.seen, 0, i]),
      txs: [],
    },
  }
}
