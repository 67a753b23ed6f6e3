// The sentence that says what just happened in a network that can be acted on, and one line of why.
import { chance, type Chance } from './chance'
import { duel, made, words } from './payments'
import { ancestor, fork, type Block, type Peer } from './record'
import { changes, ruledOut, type Change } from './reorg'
import { conduct, faultsAt, partings, sidesOf } from './scene'
import { saying } from './sentence'
import type { Faults, Network } from './source'
import type { Store } from './view'
import { count, group, list } from './words'

export interface Story {
  text: string
  more: string
  mood: 'calm' | 'fork' | 'split' | 'quiet' | 'watch'
  /** What there is to see of it. */
  see?:
    | { what: 'travel'; block: string }
    | { what: 'again'; at: number }
    | { what: 'from'; peer: Peer }
    | ({ what: 'do' } & Chance)
}

const fresh = 30_000 // ms for which a sentence of the source is news
const together = 5000 // ms within which nodes give up a branch for one reason
const recent = 45_000 // ms for which a reorganisation is news

/** The blocks that only this node has, oldest first: it withholds them. */
export function secret(store: Store, node: Peer): Block[] {
  const { record } = store
  const at = store.moment()
  const own = record.tip(node, at)
  const others = record
    .counted()
    .filter((p) => p !== node)
    .flatMap((p) => record.tip(p, at) ?? [])
  const blocks: Block[] = []
  for (let b = own; b && !others.some((o) => ancestor(o, b!.height) === b) && blocks.length < 50; b = b.parent)
    blocks.unshift(b)
  return others.length ? blocks : []
}

/** The numbers of all blocks that Byzantine nodes withhold at the moment looked at. */
export function withheld(store: Store): Set<number> {
  const { network } = store.source
  const behaviours = (network && faultsAt(network, store.view.at)?.behaviours) ?? {}
  const hiding = store.record.counted().filter((p) => hides(behaviours[p.name] ?? ''))
  return new Set(hiding.flatMap((p) => secret(store, p).map((b) => b.number)))
}

/** Whether nodes with this behaviour withhold blocks. */
export const hides = (behaviour: string): boolean => /^(selfish|following|double-spending|withholding)/.test(behaviour)

export function story(store: Store, network: Network): Story {
  const at = store.moment()
  const faults = faultsAt(network, store.view.at)
  const base = saying(store)
  const traitor = byzantine(store, network, faults)
  const now =
    faults && sidesOf(network, faults).length > 1
      ? parted(store, network, faults)
      : (traitor ?? undone(store, network, at) ?? behind(store, base) ?? calm(store, base))
  const told = network.told?.findLast((t) => t.at <= at && t.at > at - fresh)
  if (!told || (now === traitor && faults?.behaviours[told.nodes[0]])) return now
  if (told.text === now.text) return now
  return { ...now, text: told.text, more: now.text, mood: now.mood === 'calm' ? 'watch' : now.mood }
}

/** The network is cut: what each side has built, and the coin that both let be spent. */
function parted(store: Store, network: Network, faults: Faults): Story {
  const { record } = store
  const at = store.moment()
  const groups = sidesOf(network, faults).map((side) =>
    side.flatMap((i) => record.peers.find((p) => p.id === network.nodes[i].peer) ?? []),
  )
  const tips = groups.map(
    (peers) => peers.flatMap((p) => record.tip(p, at) ?? []).sort((a, b) => b.height - a.height)[0],
  )
  const root = tips.reduce((a: Block | undefined, b) => fork(a, b), tips[0])
  const built = store.branches(groups)
  const rivals = duel(store, made(store))
  const held = rivals?.map((id) => tips.some((t) => (record.depth(id, t) ?? 0) > 0))
  if (rivals && held?.every(Boolean)) {
    return {
      text: `The network is split, and ${words(record, rivals[0]).from}’s coin is spent on both sides.`,
      more: 'Neither side hears the other, so each believes its own payment.',
      mood: 'split',
    }
  }
  const where = root ? `They share the blocks up to ${group(root.height)}.` : ''
  if (groups.length > 2)
    return { text: `The network is in ${groups.length} parts.`, more: `None hears the others. ${where}`, mood: 'split' }
  if (Math.max(...built) === 0)
    return {
      text: 'The network is cut in two.',
      more: 'Neither side hears the other. Each goes on alone with its next block.',
      mood: 'split',
    }
  const [one, other] = built
  return {
    text: `The network is split: ${one === 0 ? 'no block' : count(one, 'block', 'blocks')} on one side, ${other || 'none'} on the other.`,
    more: `${where} Payments on one side are unknown on the other.`.trim(),
    mood: 'split',
  }
}

/** What follows from each behaviour. */
const effects: { [kind: string]: (victim: string) => string } = {
  selfish: () => 'As soon as the others catch up, it publishes its branch, and their work is lost.',
  withholding: () => 'Without that payment, the others cannot check the block, so they do not build on it.',
  equivocating: () => 'Only one payment of a coin can last: the one on the branch with more work.',
  lying: () => 'The others count only work that they have checked.',
  spamming: () => 'Its peers ban it as soon as they receive an invalid payment.',
  censoring: (victim) => `Other miners still include them, so ${victim} only waits longer.`,
  eclipsing: (victim) => `${victim} follows its own branch until it hears of one with more work.`,
  'double-spending': () => 'If its branch gets more work than that of the others, the purchase is undone.',
}

/** A Byzantine node is not a split, whatever branch it stands on. */
function byzantine(store: Store, network: Network, faults?: Faults): Story | undefined {
  const at = store.moment()
  const said = (name: string) => network.told?.findLast((t) => t.at <= at && t.nodes[0] === name)
  const [name, is] =
    Object.entries(faults?.behaviours ?? {}).sort(([a], [b]) => (said(b)?.at ?? 0) - (said(a)?.at ?? 0))[0] ?? []
  const node = store.record.counted().find((p) => p.name === name)
  if (!node || !is) return undefined
  const [kind, victim] = conduct(network, name, is)
  const named = (text: string) => text.replace(/its victim(’s|'s)?/, (_, s: string) => victim + (s ? '’s' : ''))
  const does = named(network.behaviours?.find((b) => b.name === kind)?.does ?? `is ${is}`)
  const away = hides(kind) ? secret(store, node).length : 0
  const last = said(name)?.text
  const pair = kind === 'equivocating' && duel(store, made(store))
  const twice = pair && words(store.record, pair[0]).from === name // real nodes do not record it, because other nodes were given the payments
  const text =
    last && !last.endsWith('honest again.') && !twice
      ? named(last)
      : away > 0
        ? `${name} is ${kind === 'withholding' ? '' : `${kind}: it is `}withholding ${count(away, 'block', 'blocks')}.`
        : `${name} is ${kind}: it ${does}.`
  const other = store.record.counted().find((p) => p !== node)
  if (kind === 'selfish' && away > 0) {
    const seen = Math.max(0, ...store.record.counted().map((p) => (p !== node && store.record.tip(p, at)?.height) || 0))
    return {
      text,
      more: `The others see only block ${group(seen)}. Once they catch up, ${name} publishes, and their work is lost.`,
      mood: 'watch',
      see: other && { what: 'from', peer: other },
    }
  }
  const [honest, needs] = text.split(' so far: it ')
  if (needs) {
    const give = store.view.at === 'live' && store.source.act && chance(store, network, name, is)
    return {
      text: `${honest} so far.`,
      more: `It ${needs}`,
      mood: 'watch',
      see: give ? { what: 'do', ...give } : undefined,
    }
  }
  const more = text.includes(' banned ') ? `${name} is ${kind}: it ${does}.` : (effects[kind]?.(victim) ?? '')
  return { text, more, mood: 'watch', see: away > 0 && other ? { what: 'from', peer: other } : undefined }
}

/** Nodes gave up blocks for a branch with more work. */
function undone(store: Store, network: Network, at: number): Story | undefined {
  const { record } = store
  const all = changes(store, at - recent, at)
  const deepest = [...all].sort((a, b) => b.undone - a.undone)[0] as Change | undefined
  if (!deepest) return undefined
  const { undone, applied } = deepest
  const peers = [
    ...new Set(
      all
        .filter((c) => c.undone >= Math.min(2, undone) && Math.abs(c.at - deepest.at) < together)
        .flatMap((c) => c.peers),
    ),
  ]
  const [lost] = ruledOut(store, deepest).map((id) => words(record, id))
  if (undone < 2 && !lost) return undefined // two blocks were found at once, as happens all the time
  const who = peers.length > 3 ? count(peers.length, 'node', 'nodes') : list(peers.map((p) => p.name))
  const healed = partings(network).findLast(
    (p) => p.until && p.until <= deepest.at && p.until > deepest.at - recent,
  )?.until
  const harder = applied <= undone ? ', which were harder to find' : ''
  return {
    text: `The branch with more work won, ${applied} blocks to ${undone}${lost ? `: ${lost.from}’s payment to ${lost.to} is undone` : ''}.`,
    more: `${who} gave up ${count(undone, 'block', 'blocks')} and took over the other ${applied}${harder}. ${saying(store).text}`,
    mood: 'calm',
    see: { what: 'again', at: Math.min(deepest.at, healed ?? Infinity) - 1 },
  }
}

/** All links are whole, but some nodes follow another branch: no split, for it ends with the next messages. */
function behind(store: Store, base: Story): Story | undefined {
  if (base.mood !== 'split') return undefined
  const nodes = store.record.counted()
  const at = store.moment()
  const top = nodes.flatMap((p) => store.record.tip(p, at) ?? []).sort((a, b) => b.height - a.height)[0]
  const lower = nodes.filter((p) => ancestor(top, store.record.tip(p, at)?.height ?? 0) !== store.record.tip(p, at))
  if (!top || lower.length === 0) return undefined
  const few = lower.length * 2 > nodes.length ? nodes.filter((p) => !lower.includes(p)) : lower
  const who = few.length > 4 ? count(few.length, 'node', 'nodes') : list(few.map((p) => p.name))
  return {
    text: `${who} ${few.length === 1 ? 'follows' : 'follow'} another branch than the others.`,
    more: `The links are whole, so all will follow the branch with more work, now at block ${group(top.height)}.`,
    mood: 'fork',
  }
}

/** All is well: who found the last block, and how far it has come. */
function calm(store: Store, base: Story): Story {
  const { record } = store
  const at = store.moment()
  const nodes = record.counted()
  const tips = nodes.map((p) => record.tip(p, at))
  const newest = tips.filter((t) => t !== undefined).sort((a, b) => b.height - a.height)[0]
  const finder = newest && record.finder(newest)
  if (base.mood !== 'calm' || !newest || !finder) return base
  const reached = nodes.filter(
    (_, i) => tips[i] && ancestor(tips[i], newest.height) === newest && nodes[i].name !== finder,
  )
  const all = reached.length >= nodes.length - 1
  const where = all
    ? 'all others'
    : reached.length === 0
      ? 'nobody else yet'
      : reached.length > 4
        ? `${reached.length} others`
        : list(reached.map((p) => p.name))
  return {
    ...base,
    more: `${finder} has found block ${group(newest.height)}. It has reached ${where}.`,
    see: { what: 'travel', block: newest.id },
  }
}
