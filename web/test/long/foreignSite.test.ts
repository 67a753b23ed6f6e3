// Tests what a page of another site, such as that of a course, can do with a node and a lab.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { cairn } from '../helpers/cairn'
import { startSite } from '../helpers/site'

const site = await startSite()
const dir = join(site.folder, 'lab')
after(() => cairn('lab', 'down', '--dir', dir))

test('a link on another site opens the page, but that site cannot use the session', async (t) => {
  await cairn('lab', 'up', '--detach', '--dir', dir, '--nodes', '2')
  const { page: lab, nodes } = JSON.parse(await cairn('lab', 'status', '--json', '--dir', dir))
  const course = site.url('course.html', 'school.test')
  const page = await site.open(t)
  for (const [link, read, write] of [
    [lab, '/network', '/do'],
    [nodes[0].page, '/rest/chaininfo.json', '/'],
  ]) {
    const [readUrl, writeUrl] = [read, write].map((path) => new URL(path, link).href)
    const body = `<a href="${link}">open</a> <form method="post" action="${writeUrl}"><button>post</button></form>`
    site.alter = () => ({ status: 200, body })
    await page.goto(course)
    await page.getByRole('link').click()
    await page.waitForURL((url) => url.hostname === '127.0.0.1')
    assert.equal(await page.evaluate(async (url) => (await fetch(url)).status, readUrl), 200)
    await page.getByRole('heading', { level: 1, name: /agree/ }).waitFor()

    await page.goto(course)
    const fetched = (url: string) =>
      fetch(url, { credentials: 'include' }).then(
        (r) => r.text(),
        () => 'refused',
      )
    assert.equal(await page.evaluate(fetched, readUrl), 'refused')
    const [posted] = await Promise.all([page.waitForResponse(writeUrl), page.getByRole('button').click()])
    assert.equal(posted.status(), 403)
  }
})
