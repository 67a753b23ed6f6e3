// The payments, and the depth of each on every node.
import type { Curve } from './agreement'
import { depthName } from './colour'
import { useStore } from './hooks'
import { agreed, type Depth, type Payment, type Peer } from './record'
import { tell } from './payment'
import { Strip } from './strip'
import type { Store } from './view'
import { amount, depthSentence, depthWord, list, roughly, short, span } from './words'

/** The payments to show: the latest that were seen by then, and those that somebody rules out. */
export function chosen(store: Store, peers: Peer[], most: number): Payment[] {
  const { record } = store
  const at = store.moment()
  const past = record.payments
    .filter((p) => p.seen <= at)
    .slice(-Math.max(80, most))
    .reverse()
  const ruled = past.filter((p) => peers.some((n) => (record.depth(p.id, record.tip(n, at)) ?? 0) < 0)).slice(0, 4)
  const list = [...ruled, ...past.filter((p) => !ruled.includes(p))].slice(0, most)
  const picked = store.picked && past.find((p) => p.id === store.picked)
  if (picked && !list.includes(picked)) list.push(picked)
  return list.sort((a, b) => b.seen - a.seen)
}

export function Matrix({
  payments,
  peers,
  width,
  risk,
}: {
  payments: Payment[]
  peers: Peer[]
  width: number
  risk?: Curve[]
}) {
  const store = useStore()
  if (payments.length === 0)
    return (
      <p class="empty">
        {store.source.run
          ? 'No payment was made until then.'
          : 'No payment was seen yet. Each that comes gets a row here: its depth on every node, as it grows.'}
      </p>
    )
  return (
    <table class="matrix">
      <caption class="hidden">Depth of each payment on every node at the moment looked at</caption>
      <thead>
        <tr>
          <th scope="col">payment</th>
          <th scope="col" class="time">
            <span class="hidden">depth over time</span>
            <Scale />
          </th>
          {peers.map((p, i) => (
            <th scope="col" key={p.id} class="cell">
              <span class={`dot n${i % 8}`} title={p.name}>
                <span aria-hidden="true">{i + 1}</span>
                <span class="hidden">{p.name}</span>
              </span>
            </th>
          ))}
          <th scope="col" class="sum">
            all
          </th>
          <th scope="col" class="sum risk" title="How likely an attacker with a tenth of all work ever undoes it">
            risk
          </th>
        </tr>
      </thead>
      <tbody>
        {payments.map((p) => (
          <Row key={p.id} store={store} payment={p} peers={peers} width={width} risk={risk} />
        ))}
      </tbody>
    </table>
  )
}

/** What the colours mean. */
function Scale() {
  return (
    <span class="scale" aria-hidden="true">
      <i class="doff">−1</i> ruled out
      <i class="d0">0</i> not yet
      {[1, 2, 3, 4, 5, 6].map((d) => (
        <i key={d} class={'d' + d}>
          {d === 6 ? '6+' : d}
        </i>
      ))}{' '}
      blocks deep
    </span>
  )
}

/** Who pays whom how much, and which other payment spends the same coin. */
function What({ store, payment: { id }, age }: { store: Store; payment: Payment; age: string }) {
  const { record } = store
  const face = record.face(id)
  const said = face && tell(face, record.labels)
  const picked = store.picked === id
  return (
    <>
      <a href={'#/payment/' + id} class="what">
        {said ? (
          <>
            <b>{said.amounts.map(amount).join(' + ')}</b> {said.from} → {list(said.to)}
          </>
        ) : (
          'a payment'
        )}
      </a>
      <span class="more">
        <span class="id">{short(id)}</span>
        <button
          class="find"
          aria-pressed={picked}
          aria-label={`Show the blocks of payment ${short(id)} in the tree`}
          title="show its blocks"
          onClick={() => store.pick(id)}
        >
          ◎
        </button>
        <span class="age">{age}</span>
        {face?.memo && <q title={face.memo}>{face.memo}</q>}
      </span>
      {record.rivals(id).map((r) => (
        <span class="rival" key={r}>
          same coin as{' '}
          <a class="id" href={'#/payment/' + r}>
            {short(r)}
          </a>
        </span>
      ))}
    </>
  )
}

function Row({
  store,
  payment,
  peers,
  width,
  risk,
}: {
  store: Store
  payment: Payment
  peers: Peer[]
  width: number
  risk?: Curve[]
}) {
  const { record } = store
  const at = store.moment()
  const stands = peers.map((n) => record.stand(n, at))
  const depths = stands.map(({ tip }): Depth => {
    const d = record.depth(payment.id, tip)
    return d === undefined ? record.depth(payment.id, tip?.parent) : d // on its way: a moment ago it was
  })
  const { all } = agreed(depths)
  const odds = all != null && all > 0 ? risk?.[0]?.odds[Math.min(all, 60)] : undefined
  const picked = store.picked === payment.id
  return (
    <tr class={picked ? 'picked' : ''}>
      <th scope="row">
        <What store={store} payment={payment} age={span(at - payment.seen)} />
      </th>
      <td class="time">
        <Strip store={store} tx={payment.id} seen={payment.seen} peers={peers} width={width} />
      </td>
      {depths.map((d, i) => {
        const { heard } = stands[i]
        const said = `${peers[i].name}: ${depthSentence(d)}${heard ? '' : ', nothing is heard of it'}`
        return (
          <td key={peers[i].id} class="cell">
            <span class={`depth d${depthName(d)}${heard ? '' : ' unheard'}`} title={said}>
              {depthWord(d)}
            </span>
          </td>
        )
      })}
      <td class="sum">{depthWord(all)}</td>
      <td class="sum risk">{odds === undefined ? '' : roughly(odds)}</td>
    </tr>
  )
}
