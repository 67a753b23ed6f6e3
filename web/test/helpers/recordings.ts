// Loads the recordings in test/testdata into the page's store, for tests that need no browser.
import { readFile } from 'node:fs/promises'
import { Store } from '../../src/model/store'
import { replaySource, type Recording } from '../../src/sources/replaySource'

export const readRecording = async (name: string): Promise<Recording> =>
  JSON.parse(await readFile(new URL(`../testdata/${name}.json`, import.meta.url), 'utf8')) as Recording

/** Returns a store that contains the recording up to the time `at`, or all of it. */
export async function storeOf(file: Recording, at?: number): Promise<Store> {
  const store = new Store(replaySource(file, at))
  await store.timeline.update()
  return store
}

/** Calls `f` repeatedly, fetching the data that it missed, and returns its result once nothing is missing. */
export async function settled<T>(store: Store, f: () => T): Promise<T> {
  let result = f()
  while (await store.timeline.fetchPending()) result = f()
  return result
}
