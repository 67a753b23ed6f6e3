// The banner that names the peers that count although they are not connected.
import { useStore } from '../hooks/common'
import { formatList } from '../text/format'

const maxNames = 8

export function MissingPeersBanner() {
  const { source, timeline } = useStore()
  // Only a single, running node has peers to dismiss. Labs, simulations and recordings show each node's own state.
  if (source.network || source.supports?.('dismisspeer') === false) return null
  const names = timeline.nodes().flatMap((p) => (p.connected ? [] : p.name))
  if (names.length === 0) return null
  const who = formatList(
    names.length > maxNames ? [...names.slice(0, maxNames), `${names.length - maxNames} more`] : names,
  )
  return (
    <p class="banner" role="status">
      {names.length === 1
        ? `${who} is not connected, but still counts, because it may be on another branch. If it is switched off, run `
        : `${who} are not connected, but still count, because they may be on another branch. If they are switched off, run `}
      <code>cairn peers dismiss</code>.
    </p>
  )
}
