// JSON-RPC over HTTP, as the servers of a node and of a lab speak it.
import { RpcError, SessionExpiredError, type RpcCall } from './source'

export interface Reply {
  result?: unknown
  error?: { message: string; code: number }
}

let lastId = 0

export const encodeCall = ([method, ...params]: RpcCall) => ({ jsonrpc: '2.0', id: ++lastId, method, params })

/** Returns the value of a reply, or its RpcError. */
export const resultOf = (reply?: Reply): unknown =>
  reply?.error ? new RpcError(reply.error.message, reply.error.code) : reply?.result

/** Posts `body` to the page's server, or gets the path if there is no body. */
export async function request(path: string, body?: string): Promise<Response> {
  const response = await fetch(path, {
    method: body === undefined ? 'GET' : 'POST',
    credentials: 'same-origin',
    headers: { 'Content-Type': 'application/json', 'X-Cairn-Page': '1' },
    body,
  })
  if (response.status === 401) throw new SessionExpiredError('the session is over')
  return response
}
