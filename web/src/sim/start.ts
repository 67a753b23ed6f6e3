// Loads and starts the simulator on a page written by `cairn lab page`.
import { Workbook } from '../model/work'
import type { WebSimulation } from '../sources/goTypes'
import { t } from '../text/catalogue'
import type { Chapter } from './chapterRun'
import { compile, Engine, type Program } from './engine'
import { decodeRun, openedLink } from './runLink'
import { SimSource } from './simSource'

/** The JSON that `cairn lab page` embeds in the page. `program` is the simulator's URL, unless it is embedded too. */
type PageConfig = WebSimulation

/** What the lesson needs. It has its own instance of the simulator, so that it leaves the run of Play alone. */
export interface Lesson {
  engine: Engine
  chapters: Chapter[]
  six: Chapter // an extra exercise that works like a chapter
  workbook: Workbook
}

const saveInterval = 1000 // ms between two saves of a running exercise's virtual time

/** Returns the configuration of the page's simulation, or undefined if the page has none. */
export function pageConfig(): PageConfig | undefined {
  const embedded = document.getElementById('simulation')?.textContent
  return embedded ? (JSON.parse(embedded) as PageConfig) : undefined
}

export async function startSimulation(config: PageConfig): Promise<{ source: SimSource; lesson: Lesson }> {
  if (typeof WebAssembly === 'undefined')
    throw new Error(t('WebAssembly is turned off in this browser. Turn it on, or use another browser.'))
  const link = openedLink()
  const sim = Object.assign(new SimSource(createWorker()), { version: config.version, initialRun: config })
  const [run, program] = await Promise.all([link ? decodeRun(link) : config, loadProgram(config).then(compile)])
  const workbook = new Workbook(config.version)
  // A page that Back restores from the browser's cache has missed the changes of storage.
  for (const event of ['storage', 'pageshow']) addEventListener(event, () => workbook.reload())
  const restored = sim.exercises.restore(workbook)
  const [engine] = await Promise.all([Engine.start(program), sim.begin(restored ?? run, program)])
  if (!restored) await sim.exercises.showResult(run)
  setInterval(() => sim.info?.exercise && void sim.exercises.save(), saveInterval)
  Object.assign(window, { sim }) // used by browser tests and benchmarks
  const chapters = engine.callJson<Pick<Lesson, 'chapters' | 'six'>>('chapters')
  return { source: sim, lesson: { engine, ...chapters, workbook } }
}

/** Creates the worker. A single-file page embeds its script, because file: URLs cannot be loaded as workers. */
function createWorker(): Worker {
  const embedded = document.getElementById('worker')?.textContent
  if (!embedded) return new Worker(new URL('./worker.ts', import.meta.url), { type: 'module' })
  return new Worker(URL.createObjectURL(new Blob([embedded], { type: 'text/javascript' })))
}

async function loadProgram({ program }: PageConfig): Promise<Program> {
  if (program) {
    const response = await fetch(program).catch(() => undefined)
    if (!response)
      throw new Error(t('the simulator could not be downloaded. Check the connection, and reload the page.'))
    if (!response.ok)
      throw new Error(
        t('the server answers {status} for {file}. Upload the whole folder site again.', {
          status: response.status,
          file: program,
        }),
      )
    return response.arrayBuffer()
  }
  if (document.readyState === 'loading')
    // The simulator is at the end of the file.
    await new Promise((resolve) => document.addEventListener('DOMContentLoaded', resolve))
  return document.getElementById('program')?.textContent ?? ''
}
