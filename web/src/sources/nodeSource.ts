// The Source for the node that serves the page. It uses batched JSON-RPC, and server-sent events from /events.
import { encodeCall, request, resultOf, type Reply } from './jsonRpc'
import type { RpcCall, Source } from './source'

const eventNames = [
  'block_connected',
  'block_disconnected',
  'reorg',
  'tx_accepted',
  'tx_removed',
  'tip',
  'finality',
  'gap',
]
const eventInterval = 250 // in ms; an event only causes an update, so the latest one of each interval is enough

async function call(calls: RpcCall[]): Promise<unknown[]> {
  const answer = await request('/', JSON.stringify(calls.map(encodeCall)))
  return (JSON.parse(answer) as Reply[]).map(resultOf)
}

/** A browser has only six connections to a server, for all tabs together. So a hidden tab gives up its stream. */
function subscribe(onChange: () => void, state: (connected: boolean) => void): () => void {
  let close: (() => void) | undefined
  const followVisibility = () => {
    close?.()
    close = document.hidden ? undefined : openStream(onChange, state)
  }
  followVisibility()
  document.addEventListener('visibilitychange', followVisibility)
  return () => {
    document.removeEventListener('visibilitychange', followVisibility)
    close?.()
  }
}

/** Returns the function that closes the stream. */
function openStream(onChange: () => void, state: (connected: boolean) => void): () => void {
  let events: EventSource
  let retry = 0
  const open = () => {
    events = new EventSource(`/events?every=${eventInterval}`)
    events.onopen = () => {
      state(true)
      onChange()
    }
    events.onerror = () => {
      state(false)
      if (events.readyState !== EventSource.CLOSED) return
      retry = window.setTimeout(open, 3000) // EventSource reconnects after network errors, but not HTTP errors
    }
    for (const name of eventNames) events.addEventListener(name, onChange)
  }
  open()
  return () => {
    window.clearTimeout(retry)
    events.close()
  }
}

export const nodeSource: Source = {
  call,
  subscribe,
  now: () => Date.now(),
  limitsPayments: true,
  givesVerdicts: true,
  real: { call: async (_, one) => (await call([one]))[0] },
}
