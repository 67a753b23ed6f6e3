// Whether withholding blocks pays: the node's share of the hash power beside its share of the blocks.
import { useStore } from './hooks'
import type { Block } from './record'
import type { Faults, Network } from './source'
import { count } from './words'

const most = 100 // blocks that are counted, the latest

export function Gain({ network, faults }: { network: Network; faults?: Faults }) {
  const store = useStore()
  const { record } = store
  const [name] = Object.entries(faults?.behaviours ?? {}).find(([, is]) => withholds(is)) ?? []
  if (!faults || !name) return null
  const at = store.moment()
  const honest = record.counted().filter((p) => !faults.behaviours[p.name])
  const tip = honest.flatMap((p) => record.tip(p, at) ?? []).sort((a, b) => b.height - a.height)[0] as Block | undefined
  const finders: string[] = []
  for (let b = tip; b && b.at > since(network, name, at) && finders.length < most; b = b.parent)
    finders.push(record.finder(b) ?? '')
  const known = finders.filter(Boolean)
  const power = network.nodes.map((n) => ({ name: n.name, power: faults.down.includes(n.name) ? 0 : (n.power ?? 1) }))
  const share = (part: number, whole: number): number => Math.round((100 * part) / Math.max(1, whole))
  const rows: [string, number][] = [
    [
      'hash power',
      share(
        power.find((n) => n.name === name)?.power ?? 0,
        power.reduce((sum, n) => sum + n.power, 0),
      ),
    ],
    ['blocks', share(known.filter((f) => f === name).length, known.length)],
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
            <i style={{ width: `${percent}%` }} />
          </span>
          <b>{known.length || what !== 'blocks' ? `${percent} %` : '–'}</b>
        </p>
      ))}
      <p class="key">
        {known.length
          ? `Of ${count(known.length, 'block', 'blocks')} that lasted since it began to withhold blocks.`
          : 'No block has lasted yet since it began to withhold blocks.'}
      </p>
    </div>
  )
}

const withholds = (is: string): boolean => is === 'selfish' || is === 'following'

/** When a node began to withhold blocks. */
function since(network: Network, name: string, at: number): number {
  let from = 0
  for (const change of network.past ?? []) {
    if (change.at > at) break
    if (!withholds(change.faults.behaviours[name] ?? '')) from = 0
    else if (!from) from = change.at
  }
  return from
}
