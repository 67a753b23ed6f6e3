// What is to be said of the network at one moment, in a sentence or two.
import { ancestor, fork, type Block, type Peer, type Stand } from './record'
import type { Store } from './view'
import { count, group, list } from './words'

export interface Saying {
  text: string
  more: string
  mood: 'calm' | 'fork' | 'split' | 'quiet'
}

type Standing = Stand & { peer: Peer }

interface Side {
  tip: Block
  peers: Peer[]
}

/** Nodes that stand on one branch are one side; the highest tip speaks for it. */
function sides(standing: Side[]): Side[] {
  const list: Side[] = []
  for (const s of standing.sort((a, b) => b.tip.height - a.tip.height)) {
    const same = list.find((o) => ancestor(o.tip, s.tip.height) === s.tip)
    if (same) same.peers.push(...s.peers)
    else list.push({ tip: s.tip, peers: [...s.peers] })
  }
  return list.sort((a, b) => b.peers.length - a.peers.length || b.tip.height - a.tip.height)
}

const names = (peers: Peer[]): string =>
  peers.length > 4 ? count(peers.length, 'node', 'nodes') : list(peers.map((p) => p.name))
const verb = (peers: Peer[], one: string, many: string): string => (peers.length === 1 ? one : many)
const peersOf = (standing: Standing[]): Peer[] => standing.map((s) => s.peer)

export function saying(store: Store): Saying {
  const { record } = store
  const at = store.moment()
  const all = record.counted().map((peer): Standing => ({ peer, ...record.stand(peer, at) }))
  const heard = all.filter((s) => s.heard)
  const down = all.filter((s) => !s.heard && s.peer.own) // it would tell us itself
  const silent = all.filter((s) => !s.heard && !s.peer.own && s.last)
  const unknown = all.filter((s) => !s.last && !s.peer.own)
  const quiet = unknown.length
    ? `Nothing was heard of ${names(peersOf(unknown))} yet.`
    : down.length
      ? `${names(peersOf(down))} ${verb(peersOf(down), 'does', 'do')} not answer.`
      : ''
  if (heard.length === 0) return { text: 'Nothing is known of that time.', more: '', mood: 'quiet' }
  const first = heard[0]
  if (all.length === 1)
    return {
      text: `This node stands at block ${group(first.tip!.height)}, alone.`,
      more: 'With no peer there is nobody to agree with.',
      mood: 'quiet',
    }
  if (silent.length > 0) return cut(heard, silent, quiet)
  if (heard.length === 1)
    return {
      text: `Only ${first.peer.name} is heard of, at block ${group(first.tip!.height)}.`,
      more: quiet,
      mood: 'quiet',
    }
  const parts = sides(heard.map((s) => ({ tip: s.tip!, peers: [s.peer] })))
  if (parts.length > 1) return divided(parts, quiet)
  return together(heard, all.length, quiet, record.source.run?.left_out ? 'drawn nodes' : 'nodes')
}

function together(heard: Standing[], all: number, quiet: string, nodes: string): Saying {
  const heights = heard.map((s) => s.tip!.height)
  const [low, top] = [Math.min(...heights), Math.max(...heights)]
  const reach = heights.filter((h) => h === top).length
  const who =
    heard.length < all ? `${count(heard.length, 'node', 'nodes')} of ${all} agree` : `All ${all} ${nodes} agree`
  return {
    text: `${who} up to block ${group(low)}.`,
    more: quiet || (top > low ? `Block ${group(top)} has reached ${reach} of ${all}.` : ''),
    mood: quiet ? 'quiet' : 'calm',
  }
}

function divided(parts: Side[], quiet: string): Saying {
  const root = parts.map((s) => s.tip).reduce((a: Block | undefined, b) => fork(a, b), parts[0].tip)
  const over = parts.map((s) => s.tip.height - (root?.height ?? 0))
  const where = root ? `They share the blocks up to ${group(root.height)}.` : ''
  if (Math.max(...over) <= 1) {
    return {
      text: `Two blocks stand at height ${group(parts[0].tip.height)}. The next block decides.`,
      more: quiet || where,
      mood: 'fork',
    }
  }
  const told = parts
    .slice(0, 3)
    .map(
      (s, i) =>
        `${names(s.peers)} ${verb(s.peers, 'follows', 'follow')} a branch of ${count(over[i], 'block', 'blocks')}`,
    )
  return { text: `The network is split: ${list(told)}.`, more: [where, quiet].filter(Boolean).join(' '), mood: 'split' }
}

/** Some nodes do not hear the others: the smaller part is the one that is cut off. */
function cut(heard: Standing[], silent: Standing[], quiet: string): Saying {
  const [few, many] = heard.length < silent.length ? [heard, silent] : [silent, heard]
  const top = (side: Standing[]) => side.map((s) => s.tip ?? s.last!).sort((a, b) => b.height - a.height)[0]
  const root = fork(top(few), top(many))
  const built = (side: Standing[], it: string): string => {
    const tip = side.some((s) => s.tip) && top(side)
    if (!tip || !root)
      return `${it} ${verb(peersOf(side), 'was', 'were')} last heard at block ${group(top(side).height)}.`
    const over = tip.height - root.height
    const alone = side === few ? ' alone' : ''
    return `${it} ${verb(peersOf(side), 'has', 'have')} built ${over === 0 ? 'no block' : count(over, 'block', 'blocks')}${alone} since block ${group(root.height)}.`
  }
  const who = names(peersOf(few))
  const sure = silent.some((s) => s.lost)
  return {
    text: `${who} ${sure ? verb(peersOf(few), 'is', 'are') : verb(peersOf(few), 'seems', 'seem')} cut off. ${built(few, few.length === 1 ? 'It' : 'They')}`,
    more: [built(many, names(peersOf(many))), quiet].filter(Boolean).join(' '),
    mood: 'split',
  }
}
