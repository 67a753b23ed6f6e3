// Compares a selfish miner's share of the hash power with its share of the blocks on the best chain.
import { useStore } from '../hooks/common'
import { powerShare } from '../model/topology'
import type { Faults, Network } from '../sources/source'
import { formatShare, plural } from '../text/format'

const maxCountedBlocks = 100 // only the latest blocks are counted

export function MiningRevenue({ network, faults }: { network: Network; faults?: Faults }) {
  const store = useStore()
  const { timeline } = store
  const [name] = Object.entries(faults?.behaviours ?? {}).find(([, behaviour]) => minesSelfishly(behaviour)) ?? []
  if (!faults || !name) return null
  const at = store.time()
  const honest = timeline.nodes().filter((p) => !faults.behaviours[p.name])
  const tip = timeline.highestTip(honest, at)
  const finders: string[] = []
  for (let b = tip; b && b.at > withholdingSince(network, name, at) && finders.length < maxCountedBlocks; b = b.parent)
    finders.push(timeline.finder(b) ?? '')
  const known = finders.filter(Boolean)
  const own = known.filter((f) => f === name)
  const rows: [string, number | undefined][] = [
    ['hash power', powerShare(network, name, store.view.at)],
    ['blocks', known.length ? Math.round((100 * own.length) / known.length) : undefined],
  ]
  return (
    <div class="gain">
      <h2>Does it pay?</h2>
      {rows.map(([what, percent]) => (
        <p key={what}>
          <span>
            {name}’s {what}
          </span>
          <span class="track">
            <i style={{ width: `${percent ?? 0}%` }} />
          </span>
          <b>{formatShare(percent) || '–'}</b>
        </p>
      ))}
      <p class="key">
        {known.length
          ? `Of ${plural(known.length, 'block', 'blocks')} that lasted since it began to withhold blocks.`
          : 'No block has lasted yet since it began to withhold blocks.'}
      </p>
    </div>
  )
}

const minesSelfishly = (behaviour: string): boolean => behaviour === 'selfish' || behaviour === 'following'

/** Returns the time at which a node began to withhold blocks, or 0 if it is not withholding at `at`. */
function withholdingSince(network: Network, name: string, at: number): number {
  let from = 0
  for (const change of network.past ?? []) {
    if (change.at > at) break
    if (!minesSelfishly(change.faults.behaviours[name] ?? '')) from = 0
    else if (!from) from = change.at
  }
  return from
}
