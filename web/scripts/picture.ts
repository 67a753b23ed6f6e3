// Records the pictures of the README and the manual from real labs.
// Usage: npm run picture -- DIRECTORY
import { launch } from '../test/helpers/browser'
import { tempFolder } from '../test/helpers/tempFolder'
import { recordPage } from './picture/page'
import { recordTerminal } from './picture/terminal'

const docs = process.argv[2]
const folder = tempFolder('picture')
const browser = await launch()
try {
  await recordPage(browser, folder, docs)
  await recordTerminal(browser, folder, docs)
} finally {
  await browser.close()
}
