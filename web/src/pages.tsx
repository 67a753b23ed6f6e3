// The pages behind the first: one payment, block or address, what waits, what was undone, risk, sending.
import type { ComponentChildren } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import uPlot from 'uplot'
import 'uplot/dist/uPlot.min.css'
import type { Curve } from './agreement'
import { depthName } from './colour'
import { useAnswer, useSeldom, useStore, useTitle, useWidth } from './hooks'
import { faceOf, tell, type Tx } from './payment'
import { ask } from './source'
import { bytes, chance, clock, coins, count, depthSentence, depthWord, group, list, moment, short, span } from './words'

export interface Opinion {
  peer: string
  agent?: string
  height: number
  tip: string | null
  depth: number | null
  counted: boolean
  age: number
}

export interface Convergence {
  kind: 'tx' | 'block'
  self: Opinion
  peers: Opinion[]
  counted: number
  all: number | null
  quorum: number | null
  conflict?: string
  reason?: string
  seen?: number
  since_seen?: number
  reached?: { depth: number; all: number | null; quorum: number | null }[]
}

function Panel({ title, children, note }: { title: string; note?: string; children: ComponentChildren }) {
  useTitle(title)
  return (
    <section class="panel">
      <h1>{title}</h1>
      {note && <p class="aside">{note}</p>}
      {children}
    </section>
  )
}

function Wait({ error, what }: { error?: string; what: string }) {
  return (
    <Panel title={error ? 'Not found' : what}>
      {error ? <p class="aside">{error}</p> : <p class="aside">asking …</p>}
    </Panel>
  )
}

const Id = ({ to, id, all }: { to: 'block' | 'payment' | 'address'; id: string; all?: boolean }) => (
  <a class={all ? 'id whole' : 'id'} href={`#/${to}/${id}`} title={id}>
    {all ? id : to === 'address' ? id.slice(0, 16) + '…' : short(id)}
  </a>
)

/** Depth on every node, and when it was reached. */
function Depths({ c }: { c: Convergence }) {
  const store = useStore()
  const name = (id: string) => store.record.peers.find((p) => p.id === id)?.name ?? '…' + id.slice(-5)
  const order = store.record.counted().map((p) => p.id)
  const peers = [c.self, ...c.peers]
    .filter((o) => o.counted)
    .sort((a, b) => order.indexOf(a.peer) - order.indexOf(b.peer))
  return (
    <>
      <ul class="depths" aria-label="Depth on every node">
        {peers.map((o) => (
          <li key={o.peer}>
            <span class={'depth d' + depthName(o.depth)}>{depthWord(o.depth)}</span>
            <span>{name(o.peer)}</span>
            <small>{depthSentence(o.depth)}</small>
          </li>
        ))}
      </ul>
      {c.reason && (
        <p class="reason">
          {c.reason}
          {c.conflict && (
            <>
              {' '}
              See <Id to="payment" id={c.conflict} />.
            </>
          )}
        </p>
      )}
      {c.reached && c.reached.length > 0 && (
        <table class="plain">
          <caption>When the nodes came to agree, in time since this node saw it</caption>
          <thead>
            <tr>
              <th scope="col">depth</th>
              <th scope="col">on more than half</th>
              <th scope="col">on all {c.counted}</th>
            </tr>
          </thead>
          <tbody>
            {c.reached.map((m) => (
              <tr key={m.depth}>
                <th scope="row">{m.depth}</th>
                <td>{m.quorum == null ? 'not yet' : span(m.quorum * 1000)}</td>
                <td>{m.all == null ? 'not yet' : span(m.all * 1000)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </>
  )
}

export function Payment({ id }: { id: string }) {
  const store = useStore()
  const { value: shown, error } = useAnswer<Convergence>(store.record.version, 'getconvergence', id)
  const body = useAnswer<Tx>(shown?.all ?? 0, 'getrawtransaction', id, 1).value
  if (!shown) return <Wait error={error} what={'Payment ' + short(id)} />
  return (
    <Panel
      title={`Payment ${short(id)}`}
      note={shown.seen ? `Seen ${span((shown.since_seen ?? 0) * 1000)} ago, at ${moment(shown.seen)}.` : undefined}
    >
      <p class="full id whole">{id}</p>
      <Depths c={shown} />
      {body && <Flow tx={body} />}
      {body && (
        <dl class="facts-list">
          <dt>size</dt>
          <dd>{bytes(body.size)}</dd>
          {body.fee !== undefined && (
            <>
              <dt>fee</dt>
              <dd>
                {coins(body.fee)} <small>({((body.fee * 1e8) / body.size).toFixed(1)} grains a byte)</small>
              </dd>
            </>
          )}
          {body.memo_text && (
            <>
              <dt>memo</dt>
              <dd>{body.memo_text}</dd>
            </>
          )}
          <dt>blocks</dt>
          <dd>
            {body.blocks?.length ? (
              body.blocks.map((b) => (
                <>
                  <Id to="block" id={b} />{' '}
                </>
              ))
            ) : body.blockhash ? (
              <Id to="block" id={body.blockhash} />
            ) : (
              'none yet'
            )}
          </dd>
        </dl>
      )}
    </Panel>
  )
}

/** Where coins come from and go to. */
function Flow({ tx }: { tx: Tx }) {
  const { labels } = useStore().record
  return (
    <div class="flow">
      <div>
        <h2>from</h2>
        <ul>
          {tx.vin.map((i, n) => (
            <li key={n}>
              {i.coinbase !== undefined ? (
                <span>newly mined</span>
              ) : (
                <>
                  <span>{coins(i.value ?? 0)}</span>
                  {i.address && (
                    <>
                      {labels.get(i.address)} <Id to="address" id={i.address} />
                    </>
                  )}
                  {i.txid && (
                    <small>
                      of <Id to="payment" id={i.txid} />
                    </small>
                  )}
                </>
              )}
            </li>
          ))}
        </ul>
      </div>
      <div class="arrow" aria-hidden="true">
        →
      </div>
      <div>
        <h2>to</h2>
        <ul>
          {tx.vout.map((o) => (
            <li key={o.n}>
              <span>{coins(o.value)}</span>
              {labels.get(o.scriptPubKey.address)} <Id to="address" id={o.scriptPubKey.address} />
            </li>
          ))}
        </ul>
      </div>
    </div>
  )
}

interface BlockAnswer {
  hash: string
  height: number
  confirmations: number
  time: number
  size?: number
  finder?: string
  previousblockhash?: string
  nextblockhash?: string
  coinbase?: { text?: string }
  version?: number
  merkleroot?: string
  bits?: string
  nonce?: number
  target?: string
  tx: Tx[]
}

export function BlockPage({ id }: { id: string }) {
  const store = useStore()
  const b = useAnswer<BlockAnswer>(0, 'getblock', id, 2)
  const shown = useAnswer<Convergence>(store.record.version, 'getconvergence', id).value
  if (!b.value) return <Wait error={b.error} what={'Block ' + short(id)} />
  const block = b.value
  const known = store.record.byID.get(block.hash)
  const finder = (known && store.record.finder(known)) ?? block.finder
  return (
    <Panel
      title={`Block ${group(block.height)}`}
      note={[
        moment(block.time * 1000),
        count(block.tx.length, 'transaction', 'transactions'),
        block.size && bytes(block.size),
        finder && `found by ${finder}`,
        block.coinbase?.text && `“${block.coinbase.text}”`,
      ]
        .filter(Boolean)
        .join(' · ')}
    >
      <p class="full id whole">{block.hash}</p>
      {shown && <Depths c={shown} />}
      {block.merkleroot && <Header block={block} />}
      <p>
        {block.previousblockhash && (
          <>
            before: <Id to="block" id={block.previousblockhash} />
          </>
        )}{' '}
        {block.nextblockhash && (
          <>
            after: <Id to="block" id={block.nextblockhash} />
          </>
        )}
      </p>
      <table class="plain">
        <caption>Transactions</caption>
        <thead>
          <tr>
            <th scope="col">id</th>
            <th scope="col">pays</th>
            <th scope="col">fee</th>
            <th scope="col">size</th>
          </tr>
        </thead>
        <tbody>
          {block.tx.slice(0, 500).map((t) => (
            <tr key={t.txid}>
              <th scope="row">
                <Id to="payment" id={t.txid} />
              </th>
              <td>{tell(faceOf(t), store.record.labels).amounts.map(coins).join(' + ')}</td>
              <td>{t.vin[0]?.coinbase !== undefined ? 'newly mined' : coins(t.fee ?? 0)}</td>
              <td>{bytes(t.size)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </Panel>
  )
}

/** The six fields that are hashed, and the hash, which must be below the target. */
function Header({ block: b }: { block: BlockAnswer }) {
  const zeros = (hex: string): number => /^0*/.exec(hex)![0].length
  const digits = (hex: string) => (
    <code class="hash">
      <span class="zeros">{hex.slice(0, zeros(hex))}</span>
      {hex.slice(zeros(hex))}
    </code>
  )
  return (
    <section class="header-fields" aria-labelledby="header">
      <h2 id="header">What was hashed</h2>
      <dl class="facts-list">
        <dt>version</dt>
        <dd>{b.version}</dd>
        <dt>block before</dt>
        <dd>{b.previousblockhash ? <Id to="block" id={b.previousblockhash} all /> : 'none: it is the first'}</dd>
        <dt>merkle root</dt>
        <dd class="id">
          {b.merkleroot} <small>of all its transactions</small>
        </dd>
        <dt>time</dt>
        <dd>
          {b.time} <small>{moment(b.time * 1000)}</small>
        </dd>
        <dt>bits</dt>
        <dd>
          {b.bits} <small>the target, in short</small>
        </dd>
        <dt>nonce</dt>
        <dd>
          {b.nonce} <small>tried until the hash was small enough</small>
        </dd>
      </dl>
      {b.target && (
        <dl class="facts-list below">
          <dt>hash</dt>
          <dd>{digits(b.hash)}</dd>
          <dt>target</dt>
          <dd>{digits(b.target)}</dd>
        </dl>
      )}
      {b.target && (
        <p class="aside">
          {b.hash <= b.target
            ? 'The hash is below the target, so the block counts.'
            : 'The hash is above the target. Only the first block may be so.'}
        </p>
      )}
    </section>
  )
}

interface Deed {
  txid: string
  received: number
  spent: number
  confirmations: number
  time: number
}

export function Address({ id }: { id: string }) {
  const store = useStore()
  const height = store.record.status?.height ?? 0
  const history = useAnswer<Deed[]>(height, 'getaddresshistory', id, 200)
  const held = useAnswer<{ value?: number; amount?: number }[] | { coins: { value: number }[] }>(
    height,
    'getaddresscoins',
    id,
  )
  if (!history.value) return <Wait error={history.error} what="Address" />
  const unspent = Array.isArray(held.value) ? held.value : (held.value?.coins ?? [])
  const sum = (unspent as { value?: number; amount?: number }[]).reduce((s, c) => s + (c.value ?? c.amount ?? 0), 0)
  return (
    <Panel
      title={coins(sum)}
      note={`${count(unspent.length, 'unspent coin', 'unspent coins')} under the tip of ${store.viewpoint()?.name ?? 'this node'}.`}
    >
      <p class="full id whole">{id}</p>
      <table class="plain">
        <caption>History, newest first</caption>
        <thead>
          <tr>
            <th scope="col">payment</th>
            <th scope="col">time</th>
            <th scope="col">received</th>
            <th scope="col">spent</th>
            <th scope="col">depth</th>
          </tr>
        </thead>
        <tbody>
          {history.value.map((d) => (
            <tr key={d.txid}>
              <th scope="row">
                <Id to="payment" id={d.txid} />
              </th>
              <td>{moment(d.time * 1000)}</td>
              <td>{d.received ? coins(d.received) : ''}</td>
              <td>{d.spent ? coins(d.spent) : ''}</td>
              <td>
                <span class={'depth d' + depthName(d.confirmations)}>{depthWord(d.confirmations)}</span>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </Panel>
  )
}

interface Entry {
  vsize: number
  fee: number
  time: number
  ancestorcount: number
  own: boolean
}

const poolPause = 5000 // ms: the answer holds all that waits

export function Waiting() {
  const store = useStore()
  const pool = useAnswer<{ [id: string]: Entry }>(useSeldom(store.record.version, poolPause), 'getrawmempool', true)
  const entries = Object.entries(pool.value ?? {})
    .map(([id, e]) => ({ id, ...e, rate: (e.fee * 1e8) / e.vsize }))
    .sort((a, b) => b.rate - a.rate)
  const most = Math.max(1, ...entries.map((e) => e.rate))
  const total = entries.reduce((s, e) => s + e.vsize, 0)
  return (
    <Panel
      title={entries.length ? `${count(entries.length, 'payment waits', 'payments wait')}` : 'Nothing waits'}
      note={
        entries.length
          ? `${bytes(total)}, the best payer first: miners take them in this order.${store.source.network ? ' One that waits on a single node is listed too.' : ''}`
          : 'What comes is confirmed by the next block, or the one after.'
      }
    >
      {entries.length > 0 && (
        <table class="plain">
          <caption class="hidden">What waits, by fee rate</caption>
          <thead>
            <tr>
              <th scope="col">payment</th>
              <th scope="col">grains a byte</th>
              <th scope="col">size</th>
              <th scope="col">waits</th>
              {!store.source.network && <th scope="col">from</th>}
            </tr>
          </thead>
          <tbody>
            {entries.slice(0, 300).map((e) => (
              <tr key={e.id}>
                <th scope="row">
                  <Id to="payment" id={e.id} />
                </th>
                <td class="bar">
                  <span style={{ width: `${(e.rate / most) * 100}%` }} />
                  <b>{e.rate.toFixed(1)}</b>
                </td>
                <td>{bytes(e.vsize)}</td>
                <td>{span(store.record.now() - e.time * 1000)}</td>
                {!store.source.network && <td>{e.own ? 'this node' : 'others'}</td>}
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </Panel>
  )
}

interface Reorg {
  at: number
  depth: number
  ancestor: { hash: string; height: number }
  from: { hash: string; height: number }
  to: { hash: string; height: number }
  undone: string[]
  applied: string[]
  lostwork: string
  wonwork: string
  transactions: { txid: string; fate: string; by?: string; block?: string; why?: string }[]
  more?: number
  node?: string // where it happened, in a lab
}

const fates: { [fate: string]: string } = {
  confirmed: 'confirmed again',
  returned: 'waits again',
  conflicted: 'ruled out',
  replaced: 'replaced',
  dropped: 'dropped',
  evicted: 'pushed out',
  expired: 'waited too long',
}

/** Nodes that gave up the same blocks for the same others are told of together. */
function together(log: Reorg[]): (Reorg & { nodes: string[] })[] {
  const found = new Map<string, Reorg & { nodes: string[] }>()
  for (const r of log) {
    const key = r.from.hash + r.to.hash
    const same = found.get(key)
    if (same) same.nodes.push(r.node ?? '')
    else found.set(key, { ...r, nodes: r.node ? [r.node] : [] })
  }
  return [...found.values()].sort((a, b) => b.at - a.at)
}

export function Reorganisations() {
  const store = useStore()
  const lab = !!store.source.network
  const log = useAnswer<Reorg[]>(
    useSeldom(lab ? store.record.version : (store.record.status?.reorgs.count ?? 0), poolPause / 2),
    'getreorgs',
  )
  if (!log.value) return <Wait error={log.error} what="Reorganisations" />
  const list = together(log.value)
  return (
    <Panel
      title={
        list.length
          ? count(list.length, 'reorganisation', 'reorganisations')
          : `No reorganisation yet${lab ? ' on any node' : ''}`
      }
      note="When a branch with more work appears, blocks are undone and others take their place."
    >
      {list.slice(0, 60).map((r) => (
        <Change key={r.at + r.to.hash} r={r} />
      ))}
    </Panel>
  )
}

const work = (hex: string): number => Number(BigInt('0x' + hex.replace(/^0x/, '')))

function Change({ r }: { r: Reorg & { nodes: string[] } }) {
  const store = useStore()
  const [won, lost] = [work(r.wonwork), work(r.lostwork)]
  return (
    <article class="reorg">
      <h2>
        {r.nodes.length > 0 && `On ${list(r.nodes.sort())}: `}
        {count(r.depth, 'block', 'blocks')} undone, {group(r.applied.length)} came <small>{clock(r.at)}</small>
        <button
          class="quiet"
          onClick={() => {
            store.visit(r.at - 1)
            location.hash = '#/'
          }}
        >
          see it happen
        </button>
      </h2>
      <p class="aside">
        The branches part above block <Id to="block" id={r.ancestor.hash} /> at height {group(r.ancestor.height)}.{' '}
        {won > lost && lost > 0 && `The winning one carries ${(won / lost).toPrecision(3)} times the work.`}
      </p>
      <div class="diff">
        <ol class="undone" aria-label="Undone">
          {r.undone
            .toReversed()
            .slice(0, 12)
            .map((b) => (
              <li key={b}>
                <Id to="block" id={b} />
              </li>
            ))}
          {r.undone.length > 12 && <li>and {r.undone.length - 12} more</li>}
        </ol>
        <ol class="applied" aria-label="Applied">
          {r.applied.slice(0, 12).map((b) => (
            <li key={b}>
              <Id to="block" id={b} />
            </li>
          ))}
          {r.applied.length > 12 && <li>and {r.applied.length - 12} more</li>}
        </ol>
      </div>
      {r.transactions.length > 0 && (
        <table class="plain fates">
          <caption>What became of the payments</caption>
          <thead class="hidden">
            <tr>
              <th scope="col">payment</th>
              <th scope="col">fate</th>
              <th scope="col">why</th>
            </tr>
          </thead>
          <tbody>
            {r.transactions.map((t) => (
              <tr key={t.txid} class={t.fate}>
                <th scope="row">
                  <Id to="payment" id={t.txid} />
                </th>
                <td>{fates[t.fate] ?? t.fate}</td>
                <td>
                  {t.by && (
                    <>
                      by <Id to="payment" id={t.by} />{' '}
                    </>
                  )}
                  {t.block && (
                    <>
                      in block <Id to="block" id={t.block} />
                    </>
                  )}
                  {t.why}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </article>
  )
}

export function Risk() {
  const curves = useAnswer<Curve[]>(0, 'getrisk', 40)
  const [box, width] = useWidth<HTMLDivElement>()
  return (
    <Panel
      title="How safe is a depth?"
      note="How likely an attacker with a share of all work ever undoes a payment that lies so deep (Grunspan and Pérez-Marco, 2018). He mines on a branch of his own from the start and never gives up."
    >
      <div ref={box} class="plot">
        {curves.value && width > 0 && <Plot curves={curves.value} width={width} />}
      </div>
      {curves.value && <Odds curves={curves.value} />}
    </Panel>
  )
}

function Odds({ curves }: { curves: Curve[] }) {
  return (
    <table class="plain odds">
      <caption>The same in numbers; the row where the risk falls below 0.1 % is marked</caption>
      <thead>
        <tr>
          <th scope="col">depth</th>
          {curves.map((c) => (
            <th scope="col" key={c.adversary}>
              {c.adversary * 100} % of the work
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {[1, 2, 3, 4, 5, 6, 8, 10, 12, 15, 20, 30, 40].map((d) => (
          <tr key={d}>
            <th scope="row">{d}</th>
            {curves.map((c) => (
              <td key={c.adversary} class={c.enough !== undefined && d >= c.enough ? 'enough' : ''}>
                {chance(c.odds[d])}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  )
}

function Plot({ curves, width }: { curves: Curve[]; width: number }) {
  const ref = useRef<HTMLDivElement>(null)
  useEffect(() => {
    const style = getComputedStyle(document.documentElement)
    const ink = style.getPropertyValue('--soft')
    const tens = (_: uPlot, ticks: number[]) =>
      ticks.map((t) => (Math.abs(Math.log10(t) - Math.round(Math.log10(t))) < 1e-9 ? t : null))
    const axis = {
      stroke: ink,
      grid: { stroke: style.getPropertyValue('--line'), width: 1 },
      ticks: { show: false },
      font: '12px system-ui',
    }
    const plot = new uPlot(
      {
        width,
        height: Math.min(380, width * 0.55),
        legend: { show: true },
        scales: { x: { time: false }, y: { distr: 3, range: [1e-9, 1] } },
        axes: [
          { ...axis, incrs: [1, 2, 5, 10] },
          {
            ...axis,
            size: 64,
            filter: tens,
            grid: { ...axis.grid, filter: tens },
            values: (_, ticks) => ticks.map((t) => (t == null ? '' : chance(t))),
          },
        ],
        series: [
          { label: 'depth' },
          ...curves.map((c, i) => ({
            label: `${c.adversary * 100} %`,
            stroke: style.getPropertyValue(['--d-5', '--n1', '--d-off'][i]).trim(),
            width: 2.5,
            points: { show: false },
            value: (_: uPlot, v: number | null) => (v == null ? '' : chance(v)),
          })),
        ],
      },
      [
        curves[0].odds.map((_, i) => i),
        ...curves.map((c) => c.odds.map((p) => Math.max(p, 1e-12))),
      ] as uPlot.AlignedData,
      ref.current as HTMLElement,
    )
    return () => plot.destroy()
  }, [curves, width])
  return <div ref={ref} role="img" aria-label="Risk by depth for three attackers; the table below holds the numbers" />
}

export function Send() {
  const { source } = useStore()
  const [hex, setHex] = useState('')
  const [said, setSaid] = useState('')
  const [tx, setTx] = useState<Tx>()
  const [sent, setSent] = useState('')
  const raw = hex.replace(/\s+/g, '')
  const check = async () => {
    setSent('')
    try {
      setTx(await ask<Tx>(source, 'decoderawtransaction', raw))
      const [t] = await ask<{ allowed: boolean; 'reject-reason'?: string }[]>(source, 'testmempoolaccept', [raw])
      setSaid(t.allowed ? 'The node would take it.' : `The node would refuse it: ${t['reject-reason']}.`)
    } catch (e) {
      setTx(undefined)
      setSaid((e as Error).message.split('\n')[0])
    }
  }
  const send = async () => {
    try {
      setSent(await ask<string>(source, 'sendrawtransaction', raw))
      setSaid('Sent.')
    } catch (e) {
      setSaid((e as Error).message.split('\n')[0])
    }
  }
  return (
    <Panel
      title="Send a signed payment"
      note="The node holds no keys. Build and sign elsewhere (cairn send --sign-only prints the hex), and paste it here."
    >
      <form
        onSubmit={(e) => {
          e.preventDefault()
          void check()
        }}
      >
        <label for="raw">transaction in hex</label>
        <textarea
          id="raw"
          rows={6}
          spellcheck={false}
          autocomplete="off"
          value={hex}
          onInput={(e) => {
            setHex(e.currentTarget.value)
            setTx(undefined)
            setSaid('')
          }}
        />
        <p class="buttons">
          <button type="submit" disabled={!raw}>
            check
          </button>
          <button type="button" class="strong" disabled={!tx} onClick={() => void send()}>
            send
          </button>
        </p>
      </form>
      <p role="status">
        {said} {sent && <Id to="payment" id={sent} />}
      </p>
      {tx && <Flow tx={tx} />}
    </Panel>
  )
}
