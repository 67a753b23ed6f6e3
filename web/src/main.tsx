import './style.css' // first, so that the styles of components take precedence
import './drawings.css'
import './lesson/lesson.css'
import { render } from 'preact'
import { App, Brand } from './App'
import { clearColourCache } from './components/colour'
import { StoreContext } from './hooks/common'
import { LessonContext } from './lesson/useChapter'
import { LoadingWelcome } from './lesson/Welcome'
import { Store } from './model/store'
import { startClock, startUpdates } from './model/updates'
import { pageConfig, startSimulation } from './sim/start'
import type { WebOutline } from './sources/goTypes'
import { LabSource } from './sources/labSource'
import { nodeSource } from './sources/nodeSource'
import { replaySource, type Recording } from './sources/replaySource'
import type { Source } from './sources/source'
import { t } from './text/catalogue'
import { setTimeOrigin } from './text/format'

/**
 * Selects the data source of a page without a simulation: an embedded recording, the lab (`?lab`), a recording file
 * (`?recording=FILE`), or else the node that serves the page.
 */
async function selectSource(): Promise<Source> {
  const embedded = document.getElementById('recording')?.textContent
  if (embedded) return replaySource(JSON.parse(embedded) as Recording)
  const query = new URLSearchParams(location.search)
  if (query.has('lab')) return new LabSource()
  const file = query.get('recording')
  return file ? replaySource((await (await fetch(file)).json()) as Recording) : nodeSource
}

/** Opens the first screen of the lesson, unless the address asks for something else. */
function welcome(root: HTMLElement, outline: WebOutline): void {
  if (!location.hash && !new URLSearchParams(location.search).has('run')) {
    const url = new URL(location.href) // a relative URL would resolve against the parent of a srcdoc frame
    url.hash = '#/welcome'
    history.replaceState(null, '', url)
  }
  if (location.hash !== '#/welcome') return
  const placeholder = document.createElement('div')
  root.replaceChildren(placeholder)
  render(
    <>
      <header class="bar">
        <Brand />
      </header>
      <LoadingWelcome {...outline} />
    </>,
    placeholder,
  )
}

/** Resolves after the browser has painted a frame, or after a moment if the page is hidden and paints none. */
function painted(): Promise<void> {
  return new Promise((resolve) => {
    requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(resolve)))
    setTimeout(resolve, 300)
  })
}

async function start(root: HTMLElement): Promise<void> {
  // These are the newest features that the page cannot work without.
  if (!('toReversed' in Array.prototype) || !('DecompressionStream' in window))
    throw new Error(t('this browser is too old. Use a current version of Chrome, Edge, Firefox or Safari.'))
  const config = pageConfig()
  if (config?.lesson) {
    welcome(root, config.lesson)
    await painted() // unpacking the simulator would delay the first drawing
  }
  const { source, lesson } = config
    ? await startSimulation(config)
    : { source: await selectSource(), lesson: undefined }
  const store = new Store(source)
  if (store.source.run) setTimeOrigin(store.source.run.zero)
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => {
    clearColourCache()
    store.notify()
  })
  startUpdates(store)
  startClock(store)
  root.replaceChildren() // removes the loading placeholder
  render(
    <StoreContext.Provider value={store}>
      <LessonContext.Provider value={lesson}>
        <App />
      </LessonContext.Provider>
    </StoreContext.Provider>,
    root,
  )
}

document.documentElement.dataset.started = '' // tells public/startup.js that this script has run
const root = document.getElementById('page')!
start(root).catch((e: Error) => {
  const message = document.getElementById('startup') ?? root
  message.textContent = t('The page did not start: {reason}', { reason: e.message })
  root.querySelector('svg:not(.mark)')?.remove() // the lesson's first drawing would look like a running network
})
