// A made-up node with as many others and blocks as one likes. Its clock goes as fast as its blocks come: the page
// follows the node's clock, so hours of use pass in minutes.
import { createServer } from 'node:http'
import { readFile } from 'node:fs/promises'
import { extname } from 'node:path'

const dist = new URL('../../../rpc/web/dist/', import.meta.url)
const types = {
  '.html': 'text/html',
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.svg': 'image/svg+xml',
  '.json': 'application/json',
}
export const spacing = 2000 // ms between two blocks
const id = (kind, n) =>
  (kind + n.toString(16)).padEnd(12, '0') + ((n * 2654435761) % 2 ** 32).toString(16).padStart(52, '0')

/** Every fortieth height has a stale block beside it; a payment comes every so many blocks. */
function world(nodes, blocks, payments) {
  const w = {
    began: Date.now() - blocks * spacing,
    height: 0,
    blocks: [],
    moves: [],
    txs: [],
    tip: '0'.repeat(64),
    heights: new Map(),
    held: new Map(),
    vanished: new Set<number>(), // indexes of the peers that are not connected
  }
  w.now = () => w.began + w.height * spacing
  w.grow = () => {
    const { height } = w
    const [at, number, prev] = [w.now(), w.blocks.length, w.tip]
    const add = (hash, seen) => {
      w.blocks.push({ hash, prev, height, time: Math.floor(at / 1000), seen })
      w.heights.set(hash, height)
    }
    w.tip = id('b', height)
    add(w.tip, at)
    if (height % 40 === 20) add(id('5', height), at + 300)
    for (let n = 0; n < nodes; n++) w.moves.push([at + 30 * n, n, number])
    if (height % payments === 0) {
      w.txs.push({ txid: id('f', height), seen: at + spacing / 2 })
      w.held.set(id('f', height), height + 1)
    }
    w.height++
  }
  return w
}

const methodsOf = (w, nodes) => ({
  gettimeline: (cursor) => {
    const [b, m, x] = cursor ? cursor.split('.').map(Number) : [0, 0, 0]
    return {
      cursor: [w.blocks.length, w.moves.length, w.txs.length].join('.'),
      whole: !cursor,
      now: w.now(),
      first: b,
      nodes: Array.from({ length: nodes }, (_, i) => ({
        id: 'node' + i,
        agent: `cairn/1(node${i + 1})`,
        connected: !w.vanished.has(i),
        counted: true,
        ping: 0.001,
      })),
      blocks: w.blocks.slice(b),
      moves: w.moves.slice(m),
      txs: w.txs.slice(x),
    }
  },
  getdepths: (txs, tips) =>
    txs.map((txid) => ({
      txid,
      seen: 0,
      blocks: [id('b', w.held.get(txid))],
      depths: tips.map((t) => Math.max(0, w.heights.get(t) - w.held.get(txid) + 1)),
    })),
  getrawtransaction: (txid) => ({
    txid,
    size: 224,
    fee: 0.00000224,
    hex: '00'.repeat(224),
    vin: [{ txid: id('f', 0), vout: w.held.get(txid), value: 50, address: 'dcrn1' + 'a'.repeat(56) }],
    vout: [
      { value: 7, n: 0, scriptPubKey: { address: 'dcrn1' + 'b'.repeat(56) } },
      { value: 43, n: 1, scriptPubKey: { address: 'dcrn1' + 'a'.repeat(56) } },
    ],
  }),
  getstatus: () => ({
    network: 'synthetic',
    version: '1',
    height: w.height,
    peers: nodes - 1,
    syncing: false,
    headers: w.height,
    mempool: { count: 3, bytes: 900 },
    mining: { on: true, hashrate: 1e6 },
    reorgs: { count: 0, deepest: 0 },
    warnings: [],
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

/** Starts the node; grow adds a block on all nodes, and wakes the page. */
export async function start({ nodes = 3, blocks = 1, payments = 2 }) {
  const w = world(nodes, blocks, payments)
  while (w.height < blocks) w.grow()
  const methods = methodsOf(w, nodes)
  let watcher
  const server = createServer(async (q, a) => {
    if (q.url === '/events') {
      a.writeHead(200, { 'Content-Type': 'text/event-stream' })
      a.write('retry: 3000\n\n')
      watcher = a
    } else if (q.method === 'POST') {
      let body = ''
      for await (const part of q) body += part
      const answers = JSON.parse(body).map((c) => ({
        jsonrpc: '2.0',
        id: c.id,
        result: methods[c.method](...c.params),
      }))
      a.writeHead(200, { 'Content-Type': 'application/json' }).end(JSON.stringify(answers))
    } else {
      const name = q.url.replace(/\?.*/, '').slice(1) || 'index.html'
      const folder = name.startsWith('testdata/') ? new URL('..', import.meta.url) : dist
      a.writeHead(200, { 'Content-Type': types[extname(name)] }).end(await readFile(new URL(name, folder)))
    }
  })
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve))
  return {
    url: `http://127.0.0.1:${server.address().port}/`,
    world: w,
    grow: () => {
      w.grow()
      watcher?.write('event: tip\ndata: {}\n\n')
    },
    close: () => {
      server.close()
      server.closeAllConnections()
    },
  }
}
