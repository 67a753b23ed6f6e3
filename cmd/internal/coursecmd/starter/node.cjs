// Your node. Read GUIDE.md, and run `cairn course test`. Log whatever you like.
const { createHash } = require('node:crypto')
const fs = require('node:fs')

// To debug, pass the file of events that a failed test names: node inspect node.cjs FILE
const events = process.argv[2] ? fs.openSync(process.argv[2]) : 0
console.log = console.error // or Node.js would make standard output non-blocking, and long answers would fail
let tip = ''

const sha256 = (data) => createHash('sha256').update(data).digest()

// Asks Cairn whether a signature is valid (stage 8). All arguments are Buffers.
function verify(key, digest, signature) {
  write({ verify: { key: key.toString('hex'), digest: digest.toString('hex'), signature: signature.toString('hex') } })
  return read().valid
}

// Handles one event. Push messages for your peers to the array send.
function handle(event, send) {
  if (event.type === 'start') {
    const genesis = Buffer.from(event.genesis, 'hex')
    tip = sha256(genesis).toString('hex') // stage 1: this is not the block's id yet
  }
}

let unread = ''
const chunk = Buffer.alloc(1 << 16)
function read() {
  while (!unread.includes('\n')) {
    const n = fs.readSync(events, chunk)
    if (n === 0) process.exit()
    unread += chunk.toString('latin1', 0, n)
  }
  const line = unread.slice(0, unread.indexOf('\n'))
  unread = unread.slice(line.length + 1)
  return JSON.parse(line)
}

function write(value) {
  fs.writeFileSync(1, JSON.stringify(value) + '\n')
}

for (;;) {
  const event = read()
  const send = []
  handle(event, send)
  write({ turn: event.turn, tip, send })
}
