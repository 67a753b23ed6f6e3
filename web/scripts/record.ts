// Records what a node remembers as a file that the page can draw (src/recording.ts):
//   node test/record.mjs DATA-DIRECTORY > FILE
// CAIRN names the program.
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'

const run = promisify(execFile)
const cairn = process.env.CAIRN ?? '../bin/cairn'
const dir = process.argv[2]

async function ask(method, ...params) {
  const words = params.map((p) => (typeof p === 'string' ? p : JSON.stringify(p)))
  const { stdout } = await run(cairn, ['rpc', method, ...words, '--data-dir', dir], { maxBuffer: 1 << 28 })
  return JSON.parse(stdout)
}

const timeline = await ask('gettimeline')
const tip = timeline.blocks[timeline.blocks.length - 1].hash
const txs = []
for (const { txid } of timeline.txs) {
  const [depths] = await ask('getdepths', [txid], [tip])
  // eslint-disable-next-line @typescript-eslint/no-unused-vars
  const { hex, hash, ...tx } = await ask('getrawtransaction', txid, 1)
  if (depths) txs.push({ ...depths, tx })
}
const answers = {}
for (const method of ['getstatus', 'getmininginfo', 'getblockchaininfo', 'getreorgs', 'getchaintips', 'getpeerinfo'])
  answers[method] = await ask(method)
answers.getrisk = await ask('getrisk', 60)
console.log(JSON.stringify({ timeline, txs, answers }))
