import { render } from 'preact'
import { App } from './App'
import { clearColourCache } from './components/colour'
import { StoreContext } from './hooks/common'
import { Store } from './model/store'
import { startClock, startUpdates } from './model/updates'
import { startSimulation } from './sim/start'
import { LabSource } from './sources/labSource'
import { nodeSource } from './sources/nodeSource'
import { replaySource, type Recording } from './sources/replaySource'
import type { Source } from './sources/source'
import './style.css'
import { setTimeOrigin } from './text/format'

/**
 * Selects the data source: an embedded recording, an embedded simulation, the lab (`?lab`), a recording file
 * (`?recording=FILE`), or else the node that serves the page.
 */
async function selectSource(): Promise<Source> {
  const embedded = document.getElementById('recording')?.textContent
  if (embedded) return replaySource(JSON.parse(embedded) as Recording)
  const sim = await startSimulation()
  if (sim) return sim
  const query = new URLSearchParams(location.search)
  if (query.has('lab')) return new LabSource()
  const file = query.get('recording')
  return file ? replaySource((await (await fetch(file)).json()) as Recording) : nodeSource
}

const store = new Store(await selectSource())
if (store.source.run) setTimeOrigin(store.source.run.zero)

matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => {
  clearColourCache()
  store.notify()
})

startUpdates(store)
startClock(store)
const page = document.getElementById('page') as HTMLElement
page.replaceChildren() // removes the loading placeholder
render(
  <StoreContext.Provider value={store}>
    <App />
  </StoreContext.Provider>,
  page,
)
