// Says which moment a detail page shows while a past time is selected.
import { useStore } from '../hooks/common'
import { t } from '../text/catalogue'
import { formatTime } from '../text/format'
import { LiveButton } from './TimeControls'

/** `followsTime` is false for the pages that ask the source, which answers only for the present. */
export function MomentNote({ followsTime }: { followsTime: boolean }) {
  const { view, source } = useStore()
  if (view.at === 'live') return null
  const time = formatTime(view.at)
  const present = source.run ? 'the end of the run' : 'the present'
  return (
    <div class="moment-note">
      <strong>{followsTime ? `This page shows ${time}.` : `This page shows ${present}, not ${time}.`}</strong>
      {followsTime && <FinalityNote />}
      <LiveButton />
    </div>
  )
}

/** Says that blocks may have been final at the selected time, although they are not drawn so. */
export function FinalityNote() {
  const store = useStore()
  const { timeline } = store
  const at = store.time()
  if (!timeline.nodes().some((p) => timeline.answers(p, at) && timeline.isFinalityUnrecorded(p, at))) return null
  return <span>{t('Finality is not recorded for that time.')} </span>
}

/** Says that controls show the present, if the rest of the page does not. */
export function ControlsNote() {
  const store = useStore()
  if (store.actionTime() === store.view.at) return null
  return <p class="soft controls-note">{t('These controls show and change the present.')}</p>
}
