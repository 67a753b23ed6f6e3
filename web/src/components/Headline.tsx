// The heading of the agreement page: whether the nodes agree, recent reorganisations, and network statistics.
import { useStore, useTitle } from '../hooks/common'
import type { Beliefs } from '../model/beliefs'
import { qualify } from '../model/knowledge'
import { paymentText } from '../model/payments'
import { conflictedBy, findReorgs, wonByVote, type Reorg } from '../model/reorg'
import type { Store } from '../model/store'
import { paymentVerdict } from '../model/verdict'
import {
  formatDuration,
  formatHashRate,
  formatList,
  formatSignificant,
  formatTime,
  plural,
  shortId,
} from '../text/format'
import { chainStatus, spokenText } from '../text/status'
import { describeSwitch, invalidStatus } from '../text/validity'
import { FinalityNote } from './MomentNote'
import { Votes } from './Votes'
import { Warnings } from './Warnings'

const reorgLifetime = 60_000 // how long a reorganisation stays listed, in ms

export function Headline({ beliefs, reorgs }: { beliefs: Beliefs; reorgs: Reorg[] }) {
  const store = useStore()
  const { timeline } = store
  const { status, mining } = timeline
  const { text, brief, detail, severity } = invalidStatus(store) ?? chainStatus(store)
  const live = store.view.at === 'live'
  const at = store.time()
  const { run } = timeline.source
  const Title = run ? 'h2' : 'h1' // a report has its own h1
  useTitle(run ? `${run.title}: ${run.verdict}` : text)
  return (
    <header class={`headline ${timeline.lost ? 'quiet' : severity}`}>
      <Title>{qualify(timeline.certainty(), text)}</Title>
      <p class="hidden" role="status">
        {qualify(timeline.certainty(), spokenText({ text, brief }))}
      </p>
      <p class="aside">
        {(!live || timeline.lost) && (
          <strong class="past">
            {run
              ? `At ${formatTime(at)}.`
              : `${formatTime(at)}, ${formatDuration(timeline.source.now() + timeline.ahead - at)} ago.`}{' '}
          </strong>
        )}
        <FinalityNote />
        {detail}
      </p>
      <Votes beliefs={beliefs} />
      {reorgs.map((reorg) => (
        <ReorgNotice key={reorg.at + reorg.from.id} store={store} reorg={reorg} />
      ))}
      {live && !run && status && mining && (
        <p class="facts">
          <span>{blockInterval(store)}</span>
          <span>{formatHashRate(mining.networkhashps)}</span>
          <span>difficulty {formatSignificant(mining.difficulty, 3)}</span>
          <a href="#/waiting">{plural(status.mempool.count, 'payment waits', 'payments wait')}</a>
          <a href="#/reorganisations">
            {plural(status.reorgs.count, 'reorganisation', 'reorganisations')} since the node started
            {status.reorgs.count > 0 && `, deepest ${status.reorgs.deepest}`}
          </a>
        </p>
      )}
      <Warnings heading={text} />
    </header>
  )
}

/** Returns the two latest reorganisations, or the two deepest when the end of a finished run is selected. */
export function notableReorgs(store: Store): Reorg[] {
  const at = store.time()
  const { run } = store.source
  const whole = run && store.view.at === 'live'
  const list = findReorgs(store, whole ? run.zero : at - reorgLifetime, at)
  return (whole ? list.sort((a, b) => b.undone - a.undone) : list).slice(0, 2)
}

/** Describes a reorganisation and the payments that it undid. */
function ReorgNotice({ store, reorg }: { store: Store; reorg: Reorg }) {
  const lost = conflictedBy(store, reorg)
  const voted = wonByVote(store, reorg)
  return (
    <p class="change">
      {formatList(reorg.peers.map((p) => p.name))} gave up {plural(reorg.undone, 'block', 'blocks')} for {reorg.applied}{' '}
      {voted === undefined ? 'on another branch' : voted ? 'on the final branch' : describeSwitch(reorg.from, reorg.to)}
      .{' '}
      {lost.map((id) => {
        const { sum, from, to } = paymentText(store.timeline, id)
        return (
          <span key={id}>
            {store.timeline.summary(id) ? `${sum} ${from} → ${to}` : 'Payment'} (
            <a class="id" href={'#/payment/' + id}>
              {shortId(id)}
            </a>
            ) is {paymentVerdict(store, id).outcome === 'ruled out' ? 'ruled out' : 'excluded for now'}.{' '}
          </span>
        )
      })}
      {store.view.at === 'live' && (
        <button class="quiet" onClick={() => store.seekExact(reorg.at - 1)}>
          see it happen
        </button>
      )}
    </p>
  )
}

/** Describes the average time between the last 20 blocks. */
function blockInterval(store: Store): string {
  const from = store.viewpoint()
  let b = from && store.timeline.tip(from, store.time())
  const last = b
  let n = 0
  while (b?.parent?.at && n < 20 && b.parent.height > 0) {
    b = b.parent
    n++
  }
  if (!last || !b || n === 0) return ''
  return `a block every ${formatDuration((last.at - b.at) / n)}`
}
