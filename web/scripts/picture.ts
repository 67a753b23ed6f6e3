// Makes the picture of the README: five real nodes after a split in which one coin was spent on both sides.
//   node test/picture.mjs FILE.png
// CAIRN names the program.
import { execFile } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { launch, open } from '../test/helpers/browser'

const folder = await mkdtemp(join(tmpdir(), 'cairn-picture-'))
const dir = join(folder, 'lab')
const cairn = async (...args) =>
  (await promisify(execFile)(process.env.CAIRN ?? '../bin/cairn', args, { timeout: 90_000 })).stdout
const at = (node) => ['--data-dir', join(dir, node)]
const lab = (...args) => cairn('lab', ...args, '--dir', dir)
const height = async (node) => JSON.parse(await cairn('status', '--json', ...at(node))).height
const reach = (node, height) => cairn('rpc', 'waitforblockheight', String(height), '60000', ...at(node))

const said = await lab('up', '--detach', '--nodes', '5')
const browser = await launch()
try {
  const page = await open(browser, {
    viewport: { width: 1280, height: 800 },
    deviceScaleFactor: 1.5,
    colorScheme: 'light',
  })
  await page.goto(/^the whole lab +(http:\S+token=\S+)$/m.exec(said)[1])
  await reach('node1', 3)
  await lab('send', '12.5', '--from', 'node2', '--to', 'node3')
  await reach('node1', 6)
  await lab('cut', 'node1', 'node2', 'node3', '|', 'node4', 'node5')
  await lab('send', '9000', '--from', 'node1', '--to', 'node2') // only one coin is as large
  await lab('send', '9000', '--from', 'node1', '--to', 'node5', '--via', 'node5')
  await reach('node5', (await height('node5')) + 3)
  await reach('node1', (await height('node5')) + 2)
  await lab('heal')
  await page.getByRole('heading', { level: 1, name: /^The branch with more work won, .* is undone\.$/ }).waitFor()
  await page.screenshot({ path: process.argv[2] })
} finally {
  await browser.close()
  await lab('down')
  await rm(folder, { recursive: true, force: true })
}
