// A fake node that serves the built page and a generated chain of any size. Its clock advances by one block interval
// per block, and the page follows that clock, so tests can simulate hours of use in minutes.
import { readFile } from 'node:fs/promises'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { extname } from 'node:path'
import type { Status, TimelineUpdate } from '../../src/sources/rpcTypes'

const dist = new URL('../../../rpc/web/dist/', import.meta.url)
const types: Record<string, string> = {
  '.html': 'text/html',
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.svg': 'image/svg+xml',
  '.json': 'application/json',
}
export const spacing = 2000 // ms between two blocks
const id = (kind: string, n: number) =>
  (kind + n.toString(16)).padEnd(12, '0') + ((n * 2654435761) % 2 ** 32).toString(16).padStart(52, '0')

/** The generated history. Every fortieth height has an additional stale block. */
class World {
  height = 0
  tip = '0'.repeat(64)
  blocks: TimelineUpdate['blocks'] = []
  moves: TimelineUpdate['moves'] = []
  txs: TimelineUpdate['txs'] = []
  heights = new Map<string, number>() // by block ID
  confirmedAt = new Map<string, number>() // height of each payment's block
  trouble: Pick<Status, 'stall' | 'warnings' | 'covered_warnings'> = { warnings: [] }

  constructor(
    readonly nodes: number,
    private readonly startTime: number,
    private readonly blocksPerPayment: number,
  ) {}

  now(): number {
    return this.startTime + this.height * spacing
  }

  grow(): void {
    const { height } = this
    const [at, number, prev] = [this.now(), this.blocks.length, this.tip]
    const add = (hash: string, seen: number) => {
      this.blocks.push({ hash, prev, height, time: Math.floor(at / 1000), seen })
      this.heights.set(hash, height)
    }
    this.tip = id('b', height)
    add(this.tip, at)
    if (height % 40 === 20) add(id('5', height), at + 300)
    for (let n = 0; n < this.nodes; n++) this.moves.push([at + 30 * n, n, number])
    if (height % this.blocksPerPayment === 0) {
      this.txs.push({ txid: id('f', height), seen: at + spacing / 2 })
      this.confirmedAt.set(id('f', height), height + 1)
    }
    this.height++
  }

  /** Lets a peer fall silent, mine some blocks, and report the last one after ten more block intervals. */
  mineApart(node: number, count: number): void {
    const seen = this.now() + (count + 10) * spacing
    this.moves.push([this.now(), node, -1])
    for (let i = 0, prev = this.tip; i < count; i++) {
      const { height } = this
      const hash = id('a', height)
      this.blocks.push({ hash, prev, height, time: Math.floor(this.now() / 1000), seen })
      this.heights.set(hash, height)
      prev = hash
      this.height++
    }
    this.height += 10
    this.moves.push([seen, node, this.blocks.length - 1])
  }
}

const methodsOf = (w: World): Record<string, (...params: never[]) => unknown> => ({
  gettimeline: (cursor: string) => {
    const [b, m, x] = cursor ? cursor.split('.').map(Number) : [0, 0, 0]
    return {
      cursor: [w.blocks.length, w.moves.length, w.txs.length].join('.'),
      whole: !cursor,
      now: w.now(),
      first: b,
      nodes: Array.from({ length: w.nodes }, (_, i) => ({
        id: 'node' + i,
        agent: `cairn/1(node${i + 1})`,
        connected: true,
        counted: true,
        ping: 0.001,
      })),
      blocks: w.blocks.slice(b),
      moves: w.moves.slice(m),
      txs: w.txs.slice(x),
    }
  },
  getdepths: (txs: string[], tips: string[]) =>
    txs.map((txid) => ({
      txid,
      seen: 0,
      blocks: [id('b', w.confirmedAt.get(txid)!)],
      depths: tips.map((t) => Math.max(0, w.heights.get(t)! - w.confirmedAt.get(txid)! + 1)),
    })),
  getrawtransaction: (txid: string) => ({
    txid,
    size: 224,
    fee: 0.00000224,
    hex: '00'.repeat(224),
    vin: [{ txid: id('f', 0), vout: w.confirmedAt.get(txid)!, value: 50, address: 'dcrn1' + 'a'.repeat(56) }],
    vout: [
      { value: 7, n: 0, scriptPubKey: { address: 'dcrn1' + 'b'.repeat(56) } },
      { value: 43, n: 1, scriptPubKey: { address: 'dcrn1' + 'a'.repeat(56) } },
    ],
  }),
  getblock: () => ({ tx: [] }),
  getstatus: () => ({
    network: 'synthetic',
    version: '1',
    height: w.height,
    tip: w.tip,
    peers: w.nodes - 1,
    syncing: false,
    mempool: { count: 3, bytes: 900 },
    mining: { on: true, hashrate: 1e6 },
    reorgs: { count: 0, deepest: 0 },
    ...w.trouble,
  }),
  getmininginfo: () => ({ difficulty: 0.0005, networkhashps: 1e6 }),
  getblockchaininfo: () => ({ spacing: spacing / 1000 }),
  getrisk: () =>
    [0.1, 0.25, 0.4].map((adversary) => ({
      adversary,
      odds: Array.from({ length: 61 }, (_, z) => 0.3 ** z),
      enough: 6,
    })),
})

const detailMethodsOf = (w: World): ReturnType<typeof methodsOf> => ({
  getwalletbalances: () => ({
    tip: w.tip,
    height: w.height,
    wallets: [
      { name: 'node1', balance: { confirmed: 50 * w.height, immature: 0, unconfirmed: 0, total: 50 * w.height } },
    ],
  }),
  getconvergence: () => ({ self: { peer: 'node0' }, peers: [] }),
  getlosses: () => ({ text: '', losers: [], payments: [] }),
})

/** Starts the server. `payments` is the number of blocks per payment. `grow` adds a block and notifies the page. */
export async function startFakeNode({ nodes = 3, blocks = 1, payments = 2 }) {
  const w = new World(nodes, Date.now() - blocks * spacing, payments)
  while (w.height < blocks) w.grow()
  const methods = { ...methodsOf(w), ...detailMethodsOf(w) }
  let events: ServerResponse | undefined
  const server = createServer(async (request, response) => {
    if (request.url!.startsWith('/events')) {
      response.writeHead(200, { 'Content-Type': 'text/event-stream' })
      response.write('retry: 3000\n\n')
      events = response
    } else if (request.method === 'POST') {
      let body = ''
      for await (const part of request) body += part
      const answers = (JSON.parse(body) as { id: number; method: string; params: never[] }[]).map((c) => ({
        jsonrpc: '2.0',
        id: c.id,
        result: methods[c.method](...c.params),
      }))
      response.writeHead(200, { 'Content-Type': 'application/json' }).end(JSON.stringify(answers))
    } else {
      const name = request.url!.replace(/\?.*/, '').slice(1) || 'index.html'
      const folder = name.startsWith('testdata/') ? new URL('..', import.meta.url) : dist
      response.writeHead(200, { 'Content-Type': types[extname(name)] }).end(await readFile(new URL(name, folder)))
    }
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    world: w,
    isStreaming: () => !!events && !events.closed,
    grow: () => {
      w.grow()
      events?.write('event: tip\ndata: {}\n\n')
    },
    close: () => {
      server.close()
      server.closeAllConnections()
    },
  }
}
