// JSON-RPC over HTTP, as the servers of a node and of a lab speak it.
import { NoAnswerError, RpcError, SessionExpiredError, type RpcCall } from './source'

export interface Reply {
  result?: unknown
  error?: { message: string; code: number }
}

/** How long the server may send nothing before open requests fail, in ms. It must exceed the interval of updates. */
const maxSilence = 10_000

let lastId = 0
let lastHeard = 0 // when the server last sent something for any request, by performance.now()

export const encodeCall = ([method, ...params]: RpcCall) => ({ jsonrpc: '2.0', id: ++lastId, method, params })

/** Returns the value of a reply, or its RpcError. */
export const resultOf = (reply?: Reply): unknown =>
  reply?.error ? new RpcError(reply.error.message, reply.error.code) : reply?.result

/**
 * Posts `body` to the page's server, or gets the path if there is no body. Returns the text of the response. A request
 * may take any time while the server answers others, so a long search succeeds, and a suspended server is noticed.
 */
export async function request(path: string, body?: string): Promise<string> {
  const abandon = new AbortController()
  const asked = performance.now()
  const watch = setInterval(() => performance.now() - Math.max(asked, lastHeard) > maxSilence && abandon.abort(), 1000)
  const { status, text } = await exchange(path, body, abandon.signal)
    .catch(() => Promise.reject(new NoAnswerError()))
    .finally(() => clearInterval(watch))
  if (status === 401) throw new SessionExpiredError()
  if (status >= 300) throw new Error(text.trim() || `The server answers with the status ${status}.`)
  return text
}

async function exchange(path: string, body: string | undefined, signal: AbortSignal) {
  const response = await fetch(path, {
    method: body === undefined ? 'GET' : 'POST',
    credentials: 'same-origin',
    headers: { 'Content-Type': 'application/json', 'X-Cairn-Page': '1' },
    body,
    signal,
  })
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader()
  let text = ''
  for (;;) {
    lastHeard = performance.now()
    const chunk = await reader?.read()
    if (!chunk || chunk.done) return { status: response.status, text }
    text += chunk.value
  }
}
