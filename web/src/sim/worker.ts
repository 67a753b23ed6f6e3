// The worker's entry point. The simulation runs off the main thread, so that the page stays responsive.
import { Driver, type Command, type WorkerMessage } from './driver'

const post = (message: WorkerMessage): void => postMessage(message)
const driver = new Driver(post)

onmessage = async ({ data }: MessageEvent<Command>) => {
  try {
    post({ kind: 'answer', id: data.id, value: await driver.enqueue(data) })
  } catch (e) {
    post({ kind: 'answer', id: data.id, error: (e as Error).message })
  }
}

const next = (): void => {
  setTimeout(next, driver.tick())
}
next()
