// The heading of a home page, which describes the latest event in the network.
import { useRef } from 'preact/hooks'
import { useFocusRecovery, useStore, useTitle } from '../hooks/common'
import { qualify } from '../model/knowledge'
import { t } from '../text/catalogue'
import { formatTime } from '../text/format'
import { narrateLosses, type Narration } from '../text/narration'
import { spokenText } from '../text/status'
import { describeReplay, type Replay } from '../hooks/useReplay'
import { FinalityNote } from './MomentNote'
import { TextWithTerms } from './TextWithTerms'
import { Warnings } from './Warnings'

interface Props {
  narration: Narration
  run?: (...events: string[]) => void
  replay?: Replay
  replayBlock?: (block: string) => void
}

export function NarrationHeader({
  narration: { text, brief, detail, severity, action },
  run,
  replay,
  replayBlock,
}: Props) {
  const store = useStore()
  const { timeline, view } = store
  const box = useRef<HTMLElement>(null)
  useFocusRecovery(box)
  useTitle(text)
  const name = (peer: string) => timeline.peers.find((p) => p.id === peer)?.name ?? peer
  const losses = narrateLosses(store)
  return (
    <header ref={box} tabIndex={-1} class={`narration ${timeline.lost ? 'quiet' : severity}`}>
      <h1>{qualify(timeline.certainty(), text)}</h1>
      <p class="hidden" role="status">
        {qualify(timeline.certainty(), spokenText({ text, brief }))}
      </p>
      {losses && <p class="losses">{losses}</p>}
      <p>
        {view.at !== 'live' && <strong>{t('At {time}.', { time: formatTime(store.time()) })} </strong>}
        <FinalityNote />
        {replay ? describeReplay(replay, name) : <TextWithTerms text={detail} />}{' '}
        {action?.kind === 'travel' && replayBlock && !replay && view.at === 'live' && (
          <button class="link-like" onClick={() => replayBlock(action.block)}>
            {t('Watch it travel')}
          </button>
        )}
        {action?.kind === 'again' && view.at === 'live' && (
          <button class="link-like" onClick={() => store.seekExact(action.at)}>
            {t('See it again')}
          </button>
        )}
        {action?.kind === 'do' && (
          <button class="link-like" onClick={() => run?.(...action.events)}>
            {action.label}
          </button>
        )}
        {action?.kind === 'from' && (
          <button class="link-like" onClick={() => store.setViewpoint(action.peer.id)}>
            {t('See what {node} sees', { node: action.peer.name })}
          </button>
        )}
      </p>
      <Warnings heading={text} />
    </header>
  )
}
