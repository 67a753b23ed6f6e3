// Says which moment a detail page shows while a past time is selected.
import { useStore } from '../hooks/common'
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
      <LiveButton />
    </div>
  )
}
