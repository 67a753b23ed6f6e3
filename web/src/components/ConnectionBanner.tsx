// The banner that is shown while the source does not respond.
import { useStore } from '../hooks/common'

export function ConnectionBanner() {
  const { sessionExpired, source, timeline } = useStore()
  const scenario = source.network?.scenario
  if (source.applyEvent && scenario?.ended && !sessionExpired)
    return (
      <p class="banner" role="status">
        The run has ended, and its nodes have stopped. Its report will appear here in a moment.
      </p>
    )
  if (source.applyEvent && scenario && source.now() >= scenario.until)
    return (
      <p class="banner" role="status">
        The run has ended. The terminal shows the verdict; <code>report.html</code> in the run’s folder contains the
        details.
      </p>
    )
  if (source.applyEvent)
    return (
      <p class="banner" role="status">
        {sessionExpired ? (
          <>
            This lab has ended, or has a new link: <code>cairn lab status</code> prints it.
          </>
        ) : (
          <>No node of the lab answers. This is what was last known.</>
        )}
      </p>
    )
  return (
    <p class="banner" role="status">
      {sessionExpired ? (
        <>
          The node started again, and has a new link. <code>cairn status{timeline.status?.node_flags}</code> prints it.
          Opened in any window, it brings this page back too.
        </>
      ) : (
        <>The node does not answer. It is asked again all the time; until then this is what was last known.</>
      )}
    </p>
  )
}
