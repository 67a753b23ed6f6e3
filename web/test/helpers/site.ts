// A web server for the output of `cairn lab page`, with the quirks of school servers and learning platforms.
import { readFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { extname, join } from 'node:path'
import { after, type TestContext } from 'node:test'
import { pathToFileURL } from 'node:url'
import type { BrowserContextOptions } from 'playwright-core'
import { launchForTests, open } from './browser'
import { cairn } from './cairn'
import { tempFolder } from './tempFolder'

const types: Record<string, string> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.svg': 'image/svg+xml',
}

export interface Reply {
  status: number
  headers: Record<string, string>
  body: Buffer | string
}

export type Site = Awaited<ReturnType<typeof startSite>>

/**
 * Writes the page, serves it on loopback, and launches a browser. The browser resolves school.test to that server, and
 * treats pages from this name as an insecure context. Both end after the last test of the file.
 */
export async function startSite() {
  const folder = tempFolder('site')
  await cairn('lab', 'page', folder)
  const server = createServer(async (request, response) => {
    const path = new URL(request.url!, 'http://127.0.0.1').pathname
    const body = await readFile(join(folder, path)).catch(() => undefined)
    const headers = { 'Content-Type': types[extname(path)] ?? 'application/octet-stream' }
    const reply = { status: body ? 200 : 404, headers, body: body ?? '' }
    const altered = { ...reply, ...site.alter?.(path, reply) }
    response.writeHead(altered.status, altered.headers).end(altered.body)
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const { port } = server.address() as AddressInfo
  const browser = await launchForTests(['--no-proxy-server', '--host-resolver-rules=MAP school.test 127.0.0.1'])
  after(() => void server.close())
  const site = {
    browser,
    folder,
    /** Lets a test change the server's replies. */
    alter: undefined as ((path: string, reply: Reply) => Partial<Reply> | undefined) | undefined,
    file: (name: string) => pathToFileURL(join(folder, name)).href,
    url: (name: string, host = '127.0.0.1') => `http://${host}:${port}/${name}`,
    /** Opens a page that is closed after the test. */
    open: async (t: TestContext, options?: BrowserContextOptions) => {
      const page = await open(browser, options)
      t.after(() => page.context().close())
      return page
    },
  }
  return site
}
