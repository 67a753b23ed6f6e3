// Runs the real WebAssembly simulator without a browser.
import { readFileSync } from 'node:fs'
import { Driver, type Command, type WorkerMessage } from '../../src/sim/driver'
import { compile } from '../../src/sim/engine'
import type { SharedRun } from '../../src/sim/runLink'
import { SimSource } from '../../src/sim/simSource'

export const simulatorPath = new URL('../../../cmd/internal/labcmd/simulator.bin', import.meta.url).pathname

let program: Promise<WebAssembly.Module> | undefined

/**
 * Starts a SimSource whose driver runs in this process, with a fake clock. `pass` advances virtual time by `ms`.
 * `listen` gets each message of the driver.
 */
export async function startSimulator(run: SharedRun, listen?: (message: WorkerMessage) => void) {
  let now = 0
  const post = (data: WorkerMessage) => {
    listen?.(data)
    worker.onmessage!({ data } as MessageEvent)
  }
  const driver = new Driver(post, () => now)
  const worker = {
    postMessage: (command: Command) =>
      void driver.enqueue(command).then(
        (value) => post({ kind: 'answer', id: command.id, value }),
        (e: Error) => post({ kind: 'answer', id: command.id, error: e.message }),
      ),
  } as Worker
  const sim = new SimSource(worker)
  program ??= compile(readFileSync(simulatorPath))
  await sim.begin(run, await program)
  await sim.time.setSpeed(100)
  const pass = async (ms: number) => {
    const until = driver['at'] + ms
    while (driver['at'] < until) {
      await new Promise(setImmediate) // let queued commands run first
      now += Math.min(100, (until - driver['at']) / 100)
      driver.tick()
    }
  }
  return { sim, pass, worker, driver }
}
