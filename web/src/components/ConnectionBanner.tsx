// The banner that is shown while the source does not respond.
import type { ComponentChildren } from 'preact'
import { useStore } from '../hooks/common'
import type { Store } from '../model/store'
import { NoAnswerError, SessionExpiredError } from '../sources/source'

export function ConnectionBanner() {
  const store = useStore()
  return (
    <p class="banner" role="status">
      {store.source.applyEvent ? describeLabOutage(store) : describeNodeOutage(store)}
    </p>
  )
}

function describeLabOutage({ source, timeline: { failure } }: Store): ComponentChildren {
  const scenario = source.network?.scenario
  const hasExpired = failure instanceof SessionExpiredError
  if (scenario?.ended && !hasExpired)
    return 'The run has ended, and its nodes have stopped. Its report will appear here in a moment.'
  if (scenario && source.now() >= scenario.until)
    return (
      <>
        The run has ended. The terminal shows the verdict; <code>report.html</code> in the run’s folder contains the
        details.
      </>
    )
  if (hasExpired)
    return (
      <>
        The lab has a new link: <code>cairn lab status</code> prints it.
      </>
    )
  if (failure instanceof NoAnswerError)
    return (
      <>
        The lab does not answer: it has ended, or is suspended. A continued lab has a new link, which{' '}
        <code>cairn lab status</code> prints.
      </>
    )
  return failure?.message
}

function describeNodeOutage({ timeline }: Store): ComponentChildren {
  if (timeline.failure instanceof SessionExpiredError)
    return (
      <>
        The node started again, and has a new link. <code>cairn status{timeline.status?.node_flags}</code> prints it.
        Opened in any window, it brings this page back too.
      </>
    )
  return 'The node does not answer. The page keeps asking, and shows what was last known.'
}
