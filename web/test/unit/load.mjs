// Gives the page's own modules, as they are in src, to tests without a browser.
import { readFile } from 'node:fs/promises'
import { after } from 'node:test'
import { createServer } from 'vite'

const server = await createServer({
  configFile: false,
  root: new URL('../../src/', import.meta.url).pathname,
  appType: 'custom',
  logLevel: 'error',
  server: { middlewareMode: true, watch: null, ws: false },
  optimizeDeps: { noDiscovery: true },
})
after(() => server.close())

export const load = (name) => server.ssrLoadModule(`/${name}.ts`)

const { recorded } = await load('recording')
const { Store } = await load('view')

/** A recording of test/testdata. */
export const recording = async (name) =>
  JSON.parse(await readFile(new URL(`../testdata/${name}.json`, import.meta.url), 'utf8'))

/** The page's store, fed with what was known at a time; everything it asks for is answered. */
export async function watch(file, at) {
  const store = new Store(recorded(file, at))
  await store.record.pull()
  return store
}

/** Asks for what a function lacks until it lacks nothing. */
export async function settled(store, f) {
  let found = f()
  while (await store.record.fetch()) found = f()
  return found
}
