// Generates a home page's heading: one sentence about the latest event in the network, and one of explanation.
// The terminal has the same sentences. Both must pass cmd/internal/tui/testdata/headlines.json.
import { ancestor, forkPoint } from '../model/ancestry'
import { withheldBy, withholdsBlocks } from '../model/moment'
import { latestDoubleSpend, paymentText, userPayments, type PaymentText } from '../model/payments'
import {
  heightsOf,
  isNotable,
  leaveSameBranch,
  lossesIn,
  lostPayments,
  recentReorgs,
  reorgLifetime,
  reorgToTell,
  wonByVote,
  type Reorg,
} from '../model/reorg'
import type { Store } from '../model/store'
import { momentOf } from '../model/storeMoment'
import type { Peer } from '../model/timeline'
import {
  behaviourOf,
  faultsAt,
  isMiningOff,
  isOpen,
  isStopped,
  lastTurn,
  linksOf,
  noFaults,
  partitionPeriods,
  runningSides,
} from '../model/topology'
import { ownLabel } from '../model/transaction'
import { triggerFor, type Trigger } from '../model/triggers'
import type { Faults, Network } from '../sources/source'
import { t, tn } from './catalogue'
import { describeEffect } from './effects'
import { formatHashRate, formatNumber, plural, sentence } from './format'
import { chainStatus, conflictStatus, distantNote, names, sharedBlocks, unrecordedNodes } from './status'
import { currentStall } from './warnings'

export interface Narration {
  text: string
  brief?: string // see ChainStatus
  detail: string
  severity: 'calm' | 'fork' | 'split' | 'quiet' | 'watch'
  heights?: number[] // see ChainStatus
  /** A button to show after the explanation. */
  action?:
    | { kind: 'travel'; block: string }
    | { kind: 'again'; at: number }
    | { kind: 'from'; peer: Peer }
    | ({ kind: 'do' } & Trigger)
}

const logEntryLifetime = 30_000 // how long an entry of the source's log stays in the heading, in ms
const reorgWindow = 5000 // reorganisations within this many ms are described as one

/** Replaces all narration while the student looks for the Byzantine node, because it would name that node. */
const mystery: Narration = {
  text: t('Which node is Byzantine?'),
  detail: t('Nobody tells you what happened. Go back in time, and compare the block numbers of the nodes.'),
  severity: 'watch',
}

/** `network` is undefined for a single node, which knows neither the links nor the faults. */
export function narrate(store: Store, network?: Network): Narration {
  if (store.isBeforeRecord()) return chainStatus(store)
  if (!network) return conflictStatus(store) ?? narrateNode(store)
  if (store.source.exercises?.current()?.exercise.asks?.includes('node')) return mystery
  const narration = conflictStatus(store) ?? narrateNetwork(store, network)
  if (!isMiningOff(network, store.view.at)) return narration
  return { ...narration, detail: `${noMinerNote} ${narration.detail}`.trim() }
}

export const noMinerNote = t('No node mines, so no new block will come.')

function narrateNetwork(store: Store, network: Network): Narration {
  const at = store.time()
  const faults = faultsAt(network, store.view.at) ?? noFaults
  const base = chainStatus(store)
  const byzantineNode = narrateByzantine(store, network, faults)
  const now =
    runningSides(network, faults).length > 1
      ? narratePartition(store, network, faults)
      : (byzantineNode ??
        narrateReorg(store, network) ??
        narrateLag(store, network, base) ??
        narrateAgreement(store, base))
  const unrecorded = unrecordedNodes(store).filter((p) => !isStopped(faults, p.name))
  if (unrecorded.length > 0) {
    const text = t('That time is not recorded for {nodes}.', { nodes: names(unrecorded) })
    return { text, detail: now.text, severity: 'quiet' }
  }
  const entry = network.told?.findLast(
    (t) => t.at <= at && t.at > at - logEntryLifetime && !isStopped(faults, t.nodes[0]),
  )
  if (!entry || (now === byzantineNode && faults.behaviours[entry.nodes[0]])) return now
  if (entry.text === now.text) return now
  return {
    ...now,
    text: entry.text,
    brief: undefined,
    detail: now.text,
    severity: now.severity === 'calm' ? 'watch' : now.severity,
  }
}

/** Describes what a single node knows. These sentences are not translated, because only a lab has a translation. */
function narrateNode(store: Store): Narration {
  const stall = currentStall(store)
  if (stall?.code === 'catching_up') return { text: sentence(stall.text), detail: '', severity: 'quiet' }
  const base = chainStatus(store)
  if (base.severity === 'split') return base
  const reorg = narrateReorg(store)
  if (reorg) return { ...reorg, detail: `${reorg.detail} ${distantNote(store)}`.trim() }
  if (base.severity !== 'calm' || store.view.at !== 'live') return base
  if (stall) return { ...base, detail: distantNote(store), severity: 'quiet' }
  return { ...base, detail: `${distantNote(store)} ${describeMiner(store)}`.trim() }
}

function describeMiner(store: Store): string {
  const mining = store.timeline.status?.mining
  if (!mining?.on) return 'This node does not mine.'
  return mining.why ? 'This node’s miner is paused.' : `This node mines at ${formatHashRate(mining.hashrate)}.`
}

/** Describes a partition: the length of each side's branch, or a coin that is spent on both sides. */
function narratePartition(store: Store, network: Network, faults: Faults): Narration {
  const { timeline } = store
  const at = store.time()
  const groups = runningSides(network, faults).map((side) =>
    side.flatMap((i) => timeline.peers.find((p) => p.id === network.nodes[i].peer) ?? []),
  )
  const tips = groups.map((peers) => timeline.highestTip(peers, at))
  const root = tips.reduce(forkPoint, tips[0])
  const built = tips.map((tip) => (tip && root ? tip.height - root.height : 0))
  const rivals = latestDoubleSpend(store, userPayments(store))
  const held = rivals?.map((id) => tips.some((t) => (timeline.depth(id, t) ?? 0) > 0))
  if (rivals && held?.every(Boolean)) {
    return {
      text: t('The network is split, and {node}’s coin is spent on both sides.', {
        node: paymentText(timeline, rivals[0]).from,
      }),
      detail: t('Neither side hears the other, so each believes its own payment.'),
      severity: 'split',
    }
  }
  const where = sharedBlocks(root)
  if (groups.length > 2)
    return {
      text: tn('The network is in {n} part.', 'The network is in {n} parts.', groups.length),
      detail: `${t('None hears the others.')} ${where}`,
      severity: 'split',
    }
  if (Math.max(...built) === 0)
    return {
      text: t('The network is cut in two.'),
      detail: t('Neither side hears the other. Each goes on alone with its next block.'),
      severity: 'split',
    }
  const [one, other] = built
  return {
    text: tn(
      'The network is split: {n} block on one side, {other} on the other.',
      'The network is split: {n} blocks on one side, {other} on the other.',
      one,
      { other },
    ),
    detail: `${where} ${t('Payments on one side are unknown on the other.')}`.trim(),
    severity: 'split',
  }
}

/** Describes the running Byzantine node that was active last. This takes precedence over calling its branch a fork. */
function narrateByzantine(store: Store, network: Network, faults: Faults): Narration | undefined {
  const at = store.time()
  const lastEntry = (name: string) => network.told?.findLast((t) => t.at <= at && t.nodes[0] === name)
  const running = Object.entries(faults.behaviours).filter(([name]) => !isStopped(faults, name))
  const [name, behaviour] = running.sort(([a], [b]) => (lastEntry(b)?.at ?? 0) - (lastEntry(a)?.at ?? 0))[0] ?? []
  const node = store.timeline.nodes().find((p) => p.name === name)
  if (!node || !behaviour) return undefined
  const [kind, victim] = behaviourOf(network, name, behaviour)
  const named = (text: string) => text.replace(/its victim(’s|'s)?/, (_, s: string) => victim + (s ? '’s' : ''))
  const does = named(network.behaviours?.find((b) => b.name === kind)?.does ?? `is ${behaviour}`)
  const withheldCount = withholdsBlocks(kind) ? withheldBy(momentOf(store), name).length : 0
  const entry = lastEntry(name)
  const pair = kind === 'equivocating' && latestDoubleSpend(store, userPayments(store))
  // Real nodes do not log their own equivocation, because the payments were submitted to other nodes.
  const twice =
    pair &&
    paymentText(store.timeline, pair[0]).from === name &&
    store.timeline.seen.get(pair[1])! >= lastTurn(network, name, at)
  const last = entry?.kind === 'honest' || twice ? undefined : entry
  const text = last
    ? named(last.text)
    : withheldCount > 0
      ? `${name} is ${kind === 'withholding' ? '' : `${kind}: it is `}withholding ${plural(withheldCount, 'block', 'blocks')}.`
      : `${name} is ${kind}: it ${does}.`
  const others = store.timeline.nodes().filter((p) => p !== node)
  const other = others.at(0)
  if (kind === 'selfish' && withheldCount > 0) {
    const seen = store.timeline.highestTip(others, at)?.height ?? 0
    return {
      text,
      detail: `The others see only block ${formatNumber(seen)}. Once they catch up, ${name} publishes, and their work is lost.`,
      severity: 'watch',
      action: other && { kind: 'from', peer: other },
    }
  }
  const canAct = store.view.at === 'live' && store.source.applyEvent
  const trigger = canAct && triggerFor(store, network, name, !!last?.brief)
  const action = trigger ? { kind: 'do' as const, ...trigger } : undefined
  if (last?.brief) return { text: last.brief, detail: named(`It needs ${last.needs}.`), severity: 'watch', action }
  const detail =
    last?.kind === 'banned'
      ? `${name} is ${kind}: it ${does}.`
      : describeEffect(kind, { store, network, name, victim, attack: last?.attack })
  return {
    text,
    detail,
    severity: 'watch',
    action: action ?? (withheldCount > 0 && other ? { kind: 'from', peer: other } : undefined),
  }
}

const describeLoss = ({ from, to }: PaymentText): string =>
  from === ownLabel ? `Your payment to ${to} is undone.` : t('{from}’s payment to {to} is undone.', { from, to })

/** Writes a whole number from a node's sentence, such as 9,000, as the page does. */
const regroup = (digits: string): string => formatNumber(Number(digits.replaceAll(',', '')))

/** Describes the losses in a recent reorganisation, and names the cause if the heading does not. */
export function narrateLosses(store: Store): string {
  const { network, real } = store.source
  const faults = network && faultsAt(network, store.view.at)
  if (!real || (faults && runningSides(network, faults).length > 1)) return '' // a new cut is the more recent news
  const reorg = reorgToTell(store, recentReorgs(store))
  const text = reorg && lossesIn(store, reorg)?.text.replace(/\b\d{1,3}(,\d{3})+/g, regroup)
  if (!text) return ''
  return isNotable(store, reorg) ? text : `Block ${formatNumber(reorg.from.height)} was abandoned. ${text}`
}

/** Describes a recent reorganisation. */
function narrateReorg(store: Store, network?: Network): Narration | undefined {
  const { timeline } = store
  const all = recentReorgs(store)
  const told = reorgToTell(store, all)
  if (!told || !isNotable(store, told)) return undefined
  const { undone, applied } = told
  const peers = [
    ...new Set(
      all
        .filter((c) => c.undone >= Math.min(2, undone) && Math.abs(c.at - told.at) < reorgWindow)
        .filter((c) => leaveSameBranch(told, c))
        .flatMap((c) => c.peers),
    ),
  ]
  const [lost] = lostPayments(store, told).map((id) => paymentText(timeline, id))
  const who = names(peers, 3)
  const healed = (network ? partitionPeriods(network) : []).findLast(
    (p) => p.until && p.until <= told.at && p.until > told.at - reorgLifetime,
  )?.until
  const voted = wonByVote(store, told)
  const status = chainStatus(store)
  const others = status.severity === 'split' ? t('The others follow as soon as they hear.') : status.text
  const won = describeWinner(told, voted)
  const loss = lost && describeLoss(lost)
  const blocks = tn('{n} block', '{n} blocks', undone)
  const change = tn(
    '{who} gave up {blocks} and took over the other {applied}.',
    '{who} gave up {blocks} and took over the other {applied}.',
    peers.length,
    { who, blocks, applied },
  )
  const harder = applied <= undone && voted === false && t('Those were harder to find.')
  return {
    text: loss ? `${won} ${loss}` : won,
    detail: [change, harder, others].filter(Boolean).join(' '),
    severity: 'calm',
    heights: heightsOf(told),
    action: { kind: 'again', at: Math.min(told.at, healed ?? Infinity) - 1 },
  }
}

/** Describes nodes that are on different branches without a partition. */
function narrateLag(store: Store, network: Network, base: Narration): Narration | undefined {
  if (base.severity !== 'split') return undefined
  const nodes = store.timeline.nodes()
  const at = store.time()
  const top = store.timeline.highestTip(nodes, at)
  const lower = nodes.filter((p) => ancestor(top, store.timeline.tip(p, at)?.height ?? 0) !== store.timeline.tip(p, at))
  if (!top || lower.length === 0) return undefined
  const few = lower.length * 2 > nodes.length ? nodes.filter((p) => !lower.includes(p)) : lower
  return {
    text: tn(
      '{nodes} follows another branch than the others.',
      '{nodes} follow another branch than the others.',
      few.length,
      { nodes: names(few) },
    ),
    detail: describeOutlook(store, network, few),
    severity: 'fork',
  }
}

/** Says whether some nodes can learn of the others' branch. A ban ends a connection without any fault of its link. */
function describeOutlook(store: Store, network: Network, few: Peer[]): string {
  const isAmongFew = (i: number) => few.some((p) => p.id === network.nodes[i].peer)
  const links = linksOf(network, faultsAt(network, store.view.at) ?? noFaults, store.view.at)
  const open = links.filter(isOpen)
  const isRecorded = links.every((l) => l.state !== 'unrecorded')
  if (isRecorded && !open.some(({ ends: [a, b] }) => isAmongFew(a) !== isAmongFew(b)))
    return tn('{nodes} is not connected to them.', '{nodes} are not connected to them.', few.length, {
      nodes: names(few),
    })
  if (store.timeline.hasValidators())
    return t('Each node follows the branch with the most work that contains its final block.')
  return open.length === links.length
    ? t('The links are whole, so all will follow the branch with more work.')
    : t('Each node follows the branch with the most work that it knows.')
}

/** Describes nodes that agree: which node mined the latest block, and how far that block has propagated. */
function narrateAgreement(store: Store, base: Narration): Narration {
  const { timeline } = store
  const at = store.time()
  const nodes = timeline.nodes()
  const tips = nodes.map((p) => timeline.tip(p, at))
  const top = timeline.highestTip(nodes, at)
  const newest = top && timeline.finder(top) === undefined ? top.parent : top // the sentence stays while the name loads
  const finder = newest && timeline.finder(newest)
  if (base.severity !== 'calm' || !newest || !finder) return base
  const reached = nodes.filter(
    (_, i) => tips[i] && ancestor(tips[i], newest.height) === newest && nodes[i].name !== finder,
  )
  const all = reached.length >= nodes.length - 1
  const where = all
    ? t('It has reached all others.')
    : reached.length === 0
      ? t('It has reached nobody else yet.')
      : t('It has reached {nodes}.', { nodes: names(reached) })
  return {
    ...base,
    detail: `${t('{node} has found block {height}.', { node: finder, height: newest.height })} ${where}`,
    action: { kind: 'travel', block: newest.id },
  }
}

/** Says why a branch has won. `voted` is the result of wonByVote. */
function describeWinner({ applied, undone }: Reorg, voted: boolean | undefined): string {
  if (voted === undefined)
    return tn(
      'The other branch won, {n} block to {undone}.',
      'The other branch won, {n} blocks to {undone}.',
      applied,
      { undone },
    )
  return voted
    ? tn(
        'The branch with the final block won, {n} block to {undone}.',
        'The branch with the final block won, {n} blocks to {undone}.',
        applied,
        { undone },
      )
    : tn(
        'The branch with more work won, {n} block to {undone}.',
        'The branch with more work won, {n} blocks to {undone}.',
        applied,
        { undone },
      )
}
