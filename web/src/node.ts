// The node that serves the page, as a source: JSON-RPC in batches, and the wake-up calls of /events.
import { Locked, Refusal, type Call, type Source } from './source'

const names = ['block_connected', 'block_disconnected', 'reorg', 'tx_accepted', 'tx_removed', 'tip', 'gap']

let last = 0

async function ask(calls: Call[]): Promise<unknown[]> {
  const body = calls.map(([method, ...params]) => ({ jsonrpc: '2.0', id: ++last, method, params }))
  const answer = await fetch('/', {
    method: 'POST',
    credentials: 'same-origin',
    headers: { 'Content-Type': 'application/json', 'X-Cairn-Page': '1' },
    body: JSON.stringify(body),
  })
  if (answer.status === 401) throw new Locked('the session is over')
  if (!answer.ok) throw new Error(`the node answers ${answer.status}`)
  const replies = (await answer.json()) as { result?: unknown; error?: { message: string; code: number } }[]
  return replies.map((r) => (r.error ? new Refusal(r.error.message, r.error.code) : r.result))
}

/** The browser connects again by itself. */
function listen(wake: () => void, state: (connected: boolean) => void): () => void {
  let events: EventSource
  let retry = 0
  const open = () => {
    events = new EventSource('/events')
    events.onopen = () => {
      state(true)
      wake()
    }
    events.onerror = () => {
      state(false)
      if (events.readyState !== EventSource.CLOSED) return
      retry = window.setTimeout(open, 3000) // refused, not lost: the browser does not try again
    }
    for (const name of names) events.addEventListener(name, wake)
  }
  open()
  return () => {
    window.clearTimeout(retry)
    events.close()
  }
}

export const node: Source = { ask, listen, now: () => Date.now() }
