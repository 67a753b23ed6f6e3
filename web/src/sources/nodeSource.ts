// The Source for the node that serves the page. It uses batched JSON-RPC, and server-sent events from /events.
import { RpcError, SessionExpiredError, type RpcCall, type Source } from './source'

const eventNames = ['block_connected', 'block_disconnected', 'reorg', 'tx_accepted', 'tx_removed', 'tip', 'gap']

let lastId = 0

async function call(calls: RpcCall[]): Promise<unknown[]> {
  const body = calls.map(([method, ...params]) => ({ jsonrpc: '2.0', id: ++lastId, method, params }))
  const answer = await fetch('/', {
    method: 'POST',
    credentials: 'same-origin',
    headers: { 'Content-Type': 'application/json', 'X-Cairn-Page': '1' },
    body: JSON.stringify(body),
  })
  if (answer.status === 401) throw new SessionExpiredError('the session is over')
  if (!answer.ok) throw new Error(`the node answers ${answer.status}`)
  const replies = (await answer.json()) as { result?: unknown; error?: { message: string; code: number } }[]
  return replies.map((r) => (r.error ? new RpcError(r.error.message, r.error.code) : r.result))
}

function subscribe(onChange: () => void, state: (connected: boolean) => void): () => void {
  let events: EventSource
  let retry = 0
  const open = () => {
    events = new EventSource('/events')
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

export const nodeSource: Source = { call, subscribe, now: () => Date.now() }
