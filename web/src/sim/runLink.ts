// Links to simulated runs. The URL parameter `run` contains the run as gzipped JSON in base64url.
import { t } from '../text/catalogue'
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

/** Returns the encoded run in the page's address, if the page was opened with a link. */
export const openedLink = (): string | null => new URLSearchParams(location.search).get('run')

/** Replaces the link that has opened the page, if there is one, so that a reload does not bring its run back. */
export async function replaceLink({ scenario, seed, until }: SharedRun): Promise<void> {
  if (openedLink()) history.replaceState(null, '', (await linkTo({ scenario, seed, until })) + location.hash)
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

/** Returns the JSON that `encodeRun` encoded, or undefined if the text is incomplete or damaged. */
export async function unpack(text: string): Promise<unknown> {
  try {
    const compressed = decodeBase64(text.replace(/-/g, '+').replace(/_/g, '/'))
    return await new Response(pipeBytes([compressed], new DecompressionStream('gzip'))).json()
  } catch {
    return undefined // the browser's message, such as "Failed to fetch", would be misleading
  }
}

export async function decodeRun(text: string): Promise<SharedRun> {
  const run = (await unpack(text)) as (SharedRun & { lesson?: unknown }) | undefined
  if (typeof run?.scenario === 'string') return run
  throw new Error(
    run?.lesson
      ? t(
          'the link contains work on the lesson. To restore it, remove the part that begins with "?", and use “Continue from a file”.',
        )
      : t('the link is incomplete or damaged. Copy all of it again, or remove the part that begins with "?".'),
  )
}
