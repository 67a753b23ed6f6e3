import { test } from 'node:test'
import { assertNoErrors, launchForTests, open } from '../helpers/browser'
import { startFakeNode } from '../helpers/fakeNode'

const browser = await launchForTests()

test('the page names a vanished peer until it returns', async (t) => {
  const node = await startFakeNode({ blocks: 5 })
  t.after(node.close)
  const page = await open(browser)
  node.world.vanished.add(2)
  await page.goto(node.url)
  const banner = page.getByText('node3 is not connected, but still counts')
  await banner.waitFor()
  node.world.vanished.clear()
  node.grow()
  await banner.waitFor({ state: 'detached' })
  assertNoErrors(page)
})
