// Checks the page for memory leaks, with a fake node that produces blocks faster than real time. MINUTES is the
// duration by the node's clock.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { launchForTests, open } from '../helpers/browser'
import { spacing, startFakeNode } from '../helpers/fakeNode'

const minutes = Number(process.env.MINUTES ?? 4)
const allowed = 6 // growth in MB during the second half; each leaked render would add 0.5 MB

const browser = await launchForTests()

test('the heap stays bounded while blocks arrive', async (t) => {
  const node = await startFakeNode({ payments: 6 })
  t.after(node.close)
  const page = await open(browser, { reducedMotion: 'no-preference' })
  const cdp = await page.context().newCDPSession(page)
  const heap = async () => {
    await cdp.send('HeapProfiler.collectGarbage')
    const { usedSize } = await cdp.send('Runtime.getHeapUsage')
    const { nodes } = await cdp.send('Memory.getDOMCounters')
    return { mb: usedSize / 1e6, nodes }
  }
  await page.goto(node.url)
  const marks: { mb: number; nodes: number }[] = []
  const blocks = (minutes * 60_000) / spacing
  for (let n = 1; n <= blocks; n++) {
    node.grow()
    await page.waitForFunction(
      (tip) => document.querySelector('.tree .height.tip')?.textContent.replace(/\D/g, '') === tip,
      String(node.world.height - 1),
      { polling: 20 },
    )
    if (n % Math.ceil(blocks / 6) === 0 || n === blocks) {
      marks.push(await heap())
      console.log(
        `${((n * spacing) / 60_000).toFixed(0).padStart(3)} min  heap ${marks.at(-1)!.mb.toFixed(1)} MB  ${marks.at(-1)!.nodes} DOM nodes`,
      )
    }
  }
  const half = marks[Math.floor(marks.length / 2) - 1]
  assert.ok(marks.at(-1)!.mb - half.mb < allowed, `${half.mb.toFixed(1)} MB became ${marks.at(-1)!.mb.toFixed(1)} MB`)
})
