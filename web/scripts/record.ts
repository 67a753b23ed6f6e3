// Writes a running node's timeline as a recording that the page can replay.
// Usage: npx tsx scripts/record.ts DATA-DIRECTORY > FILE
import { cairn } from '../test/helpers/cairn'

const dir = process.argv[2]

async function rpc(method: string, ...params: unknown[]) {
  const words = params.map((p) => (typeof p === 'string' ? p : JSON.stringify(p)))
  return JSON.parse(await cairn('rpc', method, ...words, '--data-dir', dir))
}

const timeline = await rpc('gettimeline')
const tip = timeline.blocks[timeline.blocks.length - 1].hash
const txs = []
for (const { txid } of timeline.txs) {
  const [depths] = await rpc('getdepths', [txid], [tip])
  // eslint-disable-next-line @typescript-eslint/no-unused-vars
  const { hex, hash, ...tx } = await rpc('getrawtransaction', txid, 1)
  if (depths) txs.push({ ...depths, tx })
}
const answers: Record<string, unknown> = {}
for (const method of ['getstatus', 'getmininginfo', 'getblockchaininfo', 'getreorgs', 'getchaintips', 'getpeerinfo'])
  answers[method] = await rpc(method)
answers.getrisk = await rpc('getrisk', 60)
console.log(JSON.stringify({ timeline, txs, answers }))
