// The worker in which a simulated network runs, so that the page stays responsive.
import { Driver, type Order, type Said } from './driver'

const say = (said: Said): void => postMessage(said)
const driver = new Driver(say)

onmessage = async ({ data }: MessageEvent<Order>) => {
  try {
    say({ kind: 'answer', id: data.id, value: await driver.obey(data) })
  } catch (e) {
    say({ kind: 'answer', id: data.id, error: (e as Error).message })
  }
}

const next = (): void => {
  setTimeout(next, driver.work())
}
next()
