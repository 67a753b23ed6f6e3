// Records the pictures of the README and the manual from real labs.
// Usage: npm run picture -- DIRECTORY
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { launch } from '../test/helpers/browser'
import { recordPage } from './picture/page'
import { recordTerminal } from './picture/terminal'

const docs = process.argv[2]
const folder = await mkdtemp(join(tmpdir(), 'cairn-picture-'))
const browser = await launch()
try {
  await recordPage(browser, folder, docs)
  await recordTerminal(browser, folder, docs)
} finally {
  await browser.close()
  await rm(folder, { recursive: true, force: true })
}
