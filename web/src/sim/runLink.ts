// Links to simulated runs. The URL parameter `run` contains the run as gzipped JSON in base64url.
import type { TimedEvent } from './driver'
import { decodeBase64, pipeBytes } from './engine'

/** Everything needed to reproduce a run: scenario, seed, and the user's events. Times are in ms since time 0. */
export interface SharedRun {
  scenario: string
  seed: number
  acts?: TimedEvent[]
  until?: number
  version?: string // version of the program that wrote the page; the shared links of 0.3.0 have none
}

/** Returns a URL of this page that reproduces the run. */
export async function linkTo(run: object): Promise<string> {
  const address = new URL(location.href)
  address.hash = ''
  address.search = '?run=' + (await encodeRun(run))
  return address.href
}

export async function encodeRun(run: object): Promise<string> {
  const packed = new Uint8Array(
    await new Response(pipeBytes([JSON.stringify(run)], new CompressionStream('gzip'))).arrayBuffer(),
  )
  return btoa(String.fromCharCode(...packed))
    .replace(/\+/g, '-')
    .replace(/\//g, '_')
    .replace(/=+$/, '')
}

export async function decodeRun<T>(text: string): Promise<T> {
  return (await new Response(
    pipeBytes([decodeBase64(text.replace(/-/g, '+').replace(/_/g, '/'))], new DecompressionStream('gzip')),
  ).json()) as T
}
