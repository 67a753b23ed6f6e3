// Loads and starts the simulator on a page written by `cairn lab page`.
import type { Program } from './engine'
import { decodeRun, type SharedRun } from './runLink'
import { SimSource } from './simSource'

/** The JSON that `cairn lab page` embeds in the page. */
interface PageConfig extends SharedRun {
  version: string // version of the program that wrote the page
  program?: string // URL of the simulator; undefined if it is embedded in the page
}

const saveInterval = 1000 // ms between two saves of a running exercise's virtual time

/** Starts the page's simulation. Returns undefined if the page has none. */
export async function startSimulation(): Promise<SimSource | undefined> {
  const embedded = document.getElementById('simulation')?.textContent
  if (!embedded) return undefined
  if (typeof WebAssembly === 'undefined')
    throw new Error('WebAssembly is turned off in this browser. Turn it on, or use another browser.')
  const config = JSON.parse(embedded) as PageConfig
  const link = new URLSearchParams(location.search).get('run')
  const sim = Object.assign(new SimSource(createWorker()), { version: config.version, initialRun: config })
  const [run, program] = await Promise.all([link ? decodeRun(link) : config, loadProgram(config)])
  await sim.begin(sim.exercises.restore() ?? run, program)
  setInterval(() => sim.info?.exercise && void sim.exercises.save(), saveInterval)
  Object.assign(window, { sim }) // used by browser tests and benchmarks
  return sim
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
    if (!response) throw new Error('the simulator could not be downloaded. Check the connection, and reload the page.')
    if (!response.ok)
      throw new Error(`the server answers ${response.status} for ${program}. Upload the whole folder site again.`)
    return response.arrayBuffer()
  }
  if (document.readyState === 'loading')
    // The simulator is at the end of the file.
    await new Promise((resolve) => document.addEventListener('DOMContentLoaded', resolve))
  return document.getElementById('program')?.textContent ?? ''
}
