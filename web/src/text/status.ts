// Generates a sentence that says whether the nodes agree at the selected time.
import { ancestor, contains, forkPoint } from '../model/ancestry'
import { isLearntLater, lastTip } from '../model/lastDepth'
import { byName } from '../model/nodeName'
import type { Store, View } from '../model/store'
import type { Block, NodeState, Peer } from '../model/timeline'
import { faultsAt, isStopped, noFaults } from '../model/topology'
import { t, tn } from './catalogue'
import { formatList, formatNumber, sentence } from './format'

export interface ChainStatus {
  text: string
  brief?: string // the text without the height that changes with every block, for screen readers
  detail: string
  heights?: number[] // of the blocks that the text is about, which the tree must draw
  severity: 'calm' | 'fork' | 'split' | 'quiet'
}

type PeerState = NodeState & { peer: Peer }

interface Side {
  tip: Block
  peers: Peer[]
}

/** Groups nodes whose tips are on the same branch. Each group is represented by its highest tip. */
function groupByBranch(states: Side[]): Side[] {
  const list: Side[] = []
  for (const s of states.sort((a, b) => b.tip.height - a.tip.height)) {
    const same = list.find((o) => ancestor(o.tip, s.tip.height) === s.tip)
    if (same) same.peers.push(...s.peers)
    else list.push({ tip: s.tip, peers: [...s.peers] })
  }
  return list.sort((a, b) => b.peers.length - a.peers.length || b.tip.height - a.tip.height)
}

/** Lists the names of a few nodes, or counts many. */
export const listNodes = (list: string[], most = 4): string =>
  list.length > most ? tn('{n} node', '{n} nodes', list.length) : formatList(list)
export const names = (peers: Peer[], most?: number): string =>
  listNodes(
    peers.map((p) => p.name),
    most,
  )
const verb = (peers: Peer[], one: string, many: string): string => (peers.length === 1 ? one : many)
export const sharedBlocks = (root?: Block): string =>
  root ? t('They share the blocks up to {height}.', { height: root.height }) : ''
const peersOf = (states: PeerState[]): Peer[] => states.map((s) => s.peer)

/** Says why some nodes give no answer at a time, such as "ann does not run". */
export function describeAbsence({ source: { network } }: Store, absent: string[], at: View['at'] = 'live'): string {
  const faults = (network && faultsAt(network, at)) ?? noFaults
  const down = absent.filter((name) => faults.down.includes(name))
  const paused = absent.filter((name) => faults.paused.includes(name))
  const others = absent.filter((name) => !isStopped(faults, name))
  const clauses = [
    down.length && tn('{nodes} does not run', '{nodes} do not run', down.length, { nodes: listNodes(down) }),
    paused.length && tn('{nodes} stands still', '{nodes} stand still', paused.length, { nodes: listNodes(paused) }),
    others.length &&
      tn('{nodes} does not answer', '{nodes} do not answer', others.length, { nodes: listNodes(others) }),
  ]
  return clauses.filter(Boolean).join('; ')
}

/** Describes a conflict of final blocks, in the words of the node that has convicted the most validators. */
export function conflictStatus(store: Store): ChainStatus | undefined {
  const { timeline } = store
  const [halted] = timeline
    .nodes()
    .flatMap((p) => timeline.finalityAt(p, store.time()) ?? [])
    .filter((s) => s.rival && s.stall)
    .sort((a, b) => (b.convicted?.length ?? 0) - (a.convicted?.length ?? 0))
  return (
    halted && {
      text: sentence(halted.stall!),
      detail: 'No node gives up a final block. Only people can repair this split.',
      severity: 'split',
    }
  )
}

/** Returns what a screen reader announces for a heading. It omits heights, so that not every block is announced. */
export const spokenText = ({ text, brief }: Pick<ChainStatus, 'text' | 'brief'>): string =>
  brief ?? text.replace(/[.:] .*/, '.')

export const chainStatus = (store: Store): ChainStatus => conflictStatus(store) ?? tipStatus(store)

/** Returns the nodes of which the selected time is not recorded. */
export const unrecordedNodes = (store: Store): Peer[] =>
  store.timeline.nodes().filter((p) => store.timeline.isUnrecorded(p, store.time()))

const unrecordedStatus = ({ source }: Store): ChainStatus => ({
  text: t('That time is not recorded.'),
  detail: source.real ? 'A node remembers its tips only since its last start, and for some hours.' : '',
  severity: 'quiet',
})

function tipStatus(store: Store): ChainStatus {
  const { timeline } = store
  const at = store.time()
  const all = timeline
    .nodes()
    .map((peer): PeerState => ({ peer, ...timeline.stateAt(peer, at), lastReported: lastTip(store, peer) }))
  const unrecorded = unrecordedNodes(store)
  const reporting = all.filter((s) => s.known)
  // These nodes report directly, so silence means they are down.
  const down = all.filter((s) => !s.known && s.peer.own && !unrecorded.includes(s.peer))
  const silent = all.filter((s) => !s.known && !s.peer.own && s.lastReported)
  const unknown = all.filter((s) => !s.lastReported && !s.peer.own)
  const note = unknown.length
    ? t('Nothing was heard of {nodes} yet.', { nodes: names(peersOf(unknown)) })
    : down.length
      ? `${describeAbsence(
          store,
          down.map((s) => s.peer.name),
          store.view.at,
        )}.`
      : ''
  if (reporting.length === 0 && unrecorded.length > 0) return unrecordedStatus(store)
  if (reporting.length === 0)
    return { text: note || t('Nothing is known of that time.'), detail: '', severity: 'quiet' }
  const first = reporting[0]
  if (all.length === 1)
    return {
      text: `This node stands at block ${formatNumber(first.tip!.height)}, alone.`,
      brief: 'This node is alone.',
      detail: 'With no peer there is nobody to agree with.',
      severity: 'quiet',
    }
  if (silent.length > 0)
    return silenceStatus(reporting.find((s) => s.peer.own) ?? first, silent, note, store.isSwitchedOff())
  if (reporting.length === 1)
    return {
      text: t('Only {node} is heard of, at block {height}.', { node: first.peer.name, height: first.tip!.height }),
      brief: t('Not all nodes answer.'),
      detail: note,
      severity: 'quiet',
    }
  const parts = groupByBranch(reporting.map((s) => ({ tip: s.tip!, peers: [s.peer] })))
  if (parts.length > 1) return forkStatus(parts, note)
  const distant = distantStates(store)
  const agreeing = distant.filter((s) => contains(s.tip, parts[0].tip) || contains(parts[0].tip, s.tip!))
  const status = agreementStatus(
    [...reporting, ...agreeing],
    all.length + distant.length,
    note,
    !!timeline.source.run?.left_out,
  )
  return { ...status, detail: `${distantNote(store)} ${status.detail}`.trim() }
}

/** Returns the nodes that are no peers, but whose recent tips the peers have relayed. */
function distantStates(store: Store): PeerState[] {
  const { timeline } = store
  const states = timeline.peers.flatMap((peer) =>
    peer.distant ? { peer, ...timeline.stateAt(peer, store.time()) } : [],
  )
  return states.filter((s) => s.known).sort((a, b) => byName(a.peer, b.peer))
}

/** Names the distant nodes. Returns '' if there are none. */
export function distantNote(store: Store): string {
  const peers = peersOf(distantStates(store))
  return peers.length > 0 ? `${names(peers)} ${verb(peers, 'is', 'are')} heard only through peers.` : ''
}

function agreementStatus(reporting: PeerState[], all: number, note: string, partial: boolean): ChainStatus {
  const heights = reporting.map((s) => s.tip!.height)
  const [low, top] = [Math.min(...heights), Math.max(...heights)]
  const reach = heights.filter((h) => h === top).length
  const n = reporting.length
  const [text, brief] =
    n < all
      ? [
          tn('{n} node of {all} agrees up to block {height}.', '{n} nodes of {all} agree up to block {height}.', n, {
            all,
            height: low,
          }),
          t('Not all nodes answer.'),
        ]
      : [
          n === 2
            ? t('Both nodes agree up to block {height}.', { height: low })
            : tn('The node is at block {height}.', 'All {n} nodes agree up to block {height}.', n, { height: low }),
          t('All nodes agree.'),
        ]
  return {
    text: partial ? `${n < all ? `${n} of` : 'All'} ${all} drawn nodes agree up to block ${formatNumber(low)}.` : text,
    brief,
    detail:
      note || (top > low ? t('Block {height} has reached {count} of {all}.', { height: top, count: reach, all }) : ''),
    severity: note ? 'quiet' : 'calm',
  }
}

function forkStatus(parts: Side[], note: string): ChainStatus {
  const root = parts.map((s) => s.tip).reduce((a: Block | undefined, b) => forkPoint(a, b), parts[0].tip)
  if (!root) return unrelatedStatus(parts, note)
  const over = parts.map((s) => s.tip.height - root.height)
  const where = sharedBlocks(root)
  if (Math.max(...over) <= 1) {
    return {
      text: t('Two blocks stand at height {height}. The next block decides.', { height: parts[0].tip.height }),
      detail: note || where,
      severity: 'fork',
    }
  }
  const branches = parts.slice(0, 3).map((s, i) =>
    tn('{nodes} follows a branch of {blocks}', '{nodes} follow a branch of {blocks}', s.peers.length, {
      nodes: names(s.peers),
      blocks: tn('{n} block', '{n} blocks', over[i]),
    }),
  )
  return {
    text: t('The network is split: {branches}.', { branches: formatList(branches) }),
    detail: [where, note].filter(Boolean).join(' '),
    severity: 'split',
  }
}

/** Describes tips between which blocks are missing. */
function unrelatedStatus(parts: Side[], note: string): ChainStatus {
  const places = parts.slice(0, 3).map(({ peers, tip: { height } }) =>
    tn('{nodes} is at block {height}', '{nodes} are at block {height}', peers.length, {
      nodes: names(peers),
      height,
    }),
  )
  const brief = t('It is not known yet whether they follow one branch.')
  return { text: `${formatList(places)}.`, brief, detail: `${brief} ${note}`.trim(), severity: 'quiet' }
}

/** Describes a network with silent peers. A node cannot tell a cut from stopped peers, unless it is switched off. */
function silenceStatus(own: PeerState, silent: PeerState[], note: string, switchedOff: boolean): ChainStatus {
  const peers = peersOf(silent)
  const [top] = silent.map((s) => s.lastReported!).sort((a, b) => b.height - a.height)
  const root = forkPoint(own.tip, top)
  const isAt = `is at block ${formatNumber(own.tip!.height)}.`
  const wereAt = `${verb(peers, 'was', 'were')} last heard at block ${formatNumber(top.height)}.`
  const [text, detail] = switchedOff
    ? [`${own.peer.name} is cut off. It ${isAt}`, `${names(peers)} ${wereAt}`]
    : [`Nothing is heard of ${names(peers)}. ${verb(peers, 'It', 'They')} ${wereAt}`, `${own.peer.name} ${isAt}`]
  const details = [detail, describeLaterNews(silent), note].filter(Boolean)
  return { text, detail: details.join(' '), heights: root && [root.height], severity: 'split' }
}

/**
 * Explains why silent peers are drawn beyond their last reports at a past time. Returns '' if none is. The height is an
 * estimate, because a block's timestamp says when its mining began.
 */
function describeLaterNews(silent: PeerState[]): string {
  const moved = silent.filter(isLearntLater)
  if (moved.length === 0) return ''
  const height = formatNumber(Math.max(...moved.map((s) => s.tip!.height)))
  return `It was learnt only later that ${names(peersOf(moved))} had reached about block ${height} by then.`
}
