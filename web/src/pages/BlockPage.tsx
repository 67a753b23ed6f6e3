// One block: its depth on each node, its header and its transactions.
import { Table } from '../components/Table'
import { BlockDepths, IdCell, IdLink, NoValue, Panel } from '../components/details'
import { useStore } from '../hooks/common'
import { useMore } from '../hooks/useMore'
import { useRpc } from '../hooks/useRpc'
import { summaryText } from '../model/payments'
import { learnLabels, summarizeTx, transferOf } from '../model/transaction'
import type { BlockDetails, Convergence, Tx } from '../sources/rpcTypes'
import {
  formatBytes,
  formatCoins,
  formatLeastAmount,
  formatDateTime,
  formatNumber,
  plural,
  shortId,
} from '../text/format'

export function BlockPage({ id }: { id: string }) {
  const store = useStore()
  const { status, version } = store.timeline
  const convergence = useRpc<Convergence>(version, 'getconvergence', id).value
  // A block is large, so it is requested again only if its successor may have changed.
  const isTip = status?.tip === id
  const isOnChain = (convergence?.self.depth ?? 1) > 0
  const b = useRpc<BlockDetails>([isTip, isOnChain, status?.reorgs?.count].join(), 'getblock', id, 2)
  if (!b.value) return <NoValue {...b} what={'Block ' + shortId(id)} />
  const block = b.value
  const count = block.nTx ?? block.tx.length
  const known = store.timeline.byID.get(block.hash)
  const { labels } = store.timeline
  const finder = minerOf(block, labels) ?? (known && store.timeline.finder(known)) ?? block.finder
  return (
    <Panel
      title={`Block ${formatNumber(block.height)}`}
      certainty={b.certainty}
      note={[
        formatDateTime(block.time * 1000),
        plural(count, 'transaction', 'transactions'),
        block.size && formatBytes(block.size),
        finder && `found by ${finder}`,
        block.coinbase?.text && `“${block.coinbase.text}”`,
      ]
        .filter(Boolean)
        .join(' · ')}
    >
      <p class="full id whole">{block.hash}</p>
      {known?.invalid && <p class="warning">This block is invalid: {known.invalid}.</p>}
      {convergence && <BlockDepths c={convergence} />}
      {block.merkleroot && <HeaderFields block={block} />}
      <p>
        {block.previousblockhash && (
          <>
            before: <IdLink to="block" id={block.previousblockhash} />
          </>
        )}{' '}
        {block.nextblockhash && (
          <>
            after: <IdLink to="block" id={block.nextblockhash} />
          </>
        )}
      </p>
      <Transactions txs={block.tx} count={count} />
    </Panel>
  )
}

/** Lists a block's transactions. Reports and simulations have fewer than `count`. */
function Transactions({ txs, count }: { txs: Tx[]; count: number }) {
  const { labels } = useStore().timeline
  const { shown, more } = useMore(txs, 500)
  return (
    <>
      <Table caption="Transactions" columns={['id', 'from → to', 'pays', 'fee', 'size']} footer={more}>
        {shown.map((t) => (
          <tr key={t.txid}>
            <IdCell to="payment" id={t.txid} />
            <td>{routeOf(t, labels)}</td>
            <td>{amountOf(t, labels)}</td>
            <td>{isCoinbase(t) ? 'newly mined' : formatCoins(t.fee ?? 0)}</td>
            <td>{formatBytes(t.size)}</td>
          </tr>
        ))}
      </Table>
      {count > txs.length && (
        <p class="aside">
          {plural(count - txs.length, 'payment is', 'payments are')} not listed. This page keeps no test payments, and a
          report only 300 others.
        </p>
      )}
    </>
  )
}

/** Shows the six header fields, and compares the block's hash with the target. */
function HeaderFields({ block: b }: { block: BlockDetails }) {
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
        <dd>{b.previousblockhash ? <IdLink to="block" id={b.previousblockhash} all /> : 'none: it is the first'}</dd>
        <dt>merkle root</dt>
        <dd class="id whole">
          {b.merkleroot} <small>of all its transactions</small>
        </dd>
        <dt>time</dt>
        <dd>
          {b.time} <small>{formatDateTime(b.time * 1000)}</small>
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
            ? 'The hash is below the target, so its proof of work is valid.'
            : 'The hash is above the target. Only the first block may be so.'}
        </p>
      )}
    </section>
  )
}

const isCoinbase = (tx: Tx): boolean => tx.vin[0]?.coinbase !== undefined

/** Returns the recipient of a block's coinbase. Simulations and recordings have no coinbase, and the genesis no miner. */
function minerOf(block: BlockDetails, labels: Map<string, string>): string | undefined {
  const coinbase = block.tx.find(isCoinbase)
  return coinbase && block.height > 0 ? partiesOf(coinbase, labels).to : undefined
}

function routeOf(tx: Tx, labels: Map<string, string>): string {
  const { from, to } = partiesOf(tx, labels)
  return `${from} → ${to}`
}

function partiesOf(tx: Tx, labels: Map<string, string>): { from: string; to: string } {
  learnLabels(tx, labels)
  return summaryText(summarizeTx(tx), labels)
}

function amountOf(tx: Tx, labels: Map<string, string>): string {
  learnLabels(tx, labels)
  const { amount, atleast } = transferOf(summarizeTx(tx), labels)
  return atleast ? formatLeastAmount(atleast) : formatCoins(amount)
}
