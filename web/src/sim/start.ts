// Loads and starts the simulator on a page written by `cairn lab page`.
import type { Program } from './engine'
import { decodeRun, type SharedRun } from './runLink'
import { SimSource } from './simSource'

/** The JSON that `cairn lab page` embeds in the page. */
interface PageConfig extends SharedRun {
  version: string // version of the program that wrote the page
  program?: string // URL of the simulator; undefined if it is embedded in the page
}

/** Starts the page's simulation. Returns undefined if the page has none. */
export async function startSimulation(): Promise<SimSource | undefined> {
  const embedded = document.getElementById('simulation')?.textContent
  if (!embedded) return undefined
  const start = JSON.parse(embedded) as PageConfig
  const link = new URLSearchParams(location.search).get('run')
  try {
    const sim = Object.assign(new SimSource(createWorker()), { version: start.version, initialRun: start })
    const [run, file] = await Promise.all([link ? decodeRun<SharedRun>(link) : start, loadProgram(start)])
    await sim.begin(run, file)
    Object.assign(window, { sim }) // used by browser tests and benchmarks
    return sim
  } catch (e) {
    document.querySelector('[role=status]')!.textContent = `The simulator did not start: ${(e as Error).message}`
    throw e
  }
}

/** Creates the worker. A single-file page embeds its script, because file: URLs cannot be loaded as workers. */
function createWorker(): Worker {
  const embedded = document.getElementById('worker')?.textContent
  if (!embedded) return new Worker(new URL('./worker.ts', import.meta.url), { type: 'module' })
  return new Worker(URL.createObjectURL(new Blob([embedded], { type: 'text/javascript' })))
}

async function loadProgram({ program }: PageConfig): Promise<Program> {
  if (program) return (await fetch(program)).arrayBuffer()
  if (document.readyState === 'loading')
    // The simulator is at the end of the file.
    await new Promise((resolve) => document.addEventListener('DOMContentLoaded', resolve))
  return document.getElementById('program')!.textContent!
}
