import { test } from 'node:test'
import { assertNoErrors, launch, open } from '../helpers/browser'
import { startFakeNode } from '../helpers/fakeNode'

test('the page names a vanished peer until it returns', async () => {
  const node = await startFakeNode({ blocks: 5 })
  const browser = await launch()
  try {
    const page = await open(browser)
    node.world.vanished.add(2)
    await page.goto(node.url)
    const banner = page.getByText('node3 is not connected, but still counts')
    await banner.waitFor()
    node.world.vanished.clear()
    node.grow()
    await banner.waitFor({ state: 'detached' })
    assertNoErrors(page)
  } finally {
    await browser.close()
    node.close()
  }
})
