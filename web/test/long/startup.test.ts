// Checks that a page that cannot start says why.
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { gzipSync } from 'node:zlib'
import { screenshot } from '../helpers/browser'
import { startSite, type Site } from '../helpers/site'

const site = await startSite()

interface Failure {
  url: () => string
  message: RegExp
  alter?: Site['alter']
  initScript?: string
  sandbox?: string // embeds the page in a frame with this sandbox attribute
}

const file = () => site.file('network.html')
const servedFile = () => site.url('network.html')
const index = () => site.url('site/index.html')
const link = (run: unknown) => `${file()}?run=${gzipSync(JSON.stringify(run)).toString('base64url')}`
const cutAt =
  (marker: string): Site['alter'] =>
  (_, { body }) => ({ body: body.slice(0, body.indexOf(marker) + 100) })

const failures: Record<string, Failure> = {
  'a cut-off link': { url: () => `${file()}?run=H4sIAAAAAAAA`, message: /link is incomplete or damaged/ },
  'a link without a run': { url: () => link(null), message: /link is incomplete or damaged/ },
  'a link to an unknown exercise': {
    url: () => link({ scenario: 'exercise later 1 Ana', seed: 0 }),
    message: /did not start: .*later/,
  },
  'a missing simulator': {
    url: index,
    alter: (path) => (path.endsWith('.bin') ? { status: 404 } : {}),
    message: /answers 404 for assets\/simulator-\w+\.bin/,
  },
  'an error page in place of the simulator': {
    url: index,
    alter: (path) => (path.endsWith('.bin') ? { body: '<h1>Log in</h1>' } : {}),
    message: /simulator is incomplete or damaged/,
  },
  'a missing worker script': {
    url: index,
    alter: (path) => (path.includes('worker-') ? { status: 404 } : {}),
    message: /worker script is missing or blocked/,
  },
  'scripts served as text/plain': {
    url: index,
    alter: (path) => (path.endsWith('.js') ? { headers: { 'Content-Type': 'text/plain' } } : {}),
    message: /send its \.js files as text\/javascript/,
  },
  'site/index.html opened from disk': {
    url: () => site.file('site/index.html'),
    message: /only works on a web server/,
  },
  'site/index.html in a sandboxed frame': { url: index, sandbox: 'allow-scripts', message: /embed network\.html/ },
  'a frame that forbids scripts': { url: servedFile, sandbox: '', message: /scripts are blocked here/ },
  'a server that forbids WebAssembly': {
    url: servedFile,
    alter: (_, { headers }) => ({
      headers: { ...headers, 'Content-Security-Policy': "script-src 'unsafe-inline' blob:" },
    }),
    message: /does not allow its WebAssembly code/,
  },
  'a file that ends in the script': {
    url: servedFile,
    alter: cutAt('<script type="module"'),
    message: /file is incomplete/,
  },
  'a file that ends in the simulator': {
    url: servedFile,
    alter: cutAt('id="program"'),
    message: /simulator is incomplete or damaged/,
  },
  'a browser without a required API': {
    url: file,
    initScript: 'delete window.DecompressionStream',
    message: /browser is too old/,
  },
  'a browser that cannot parse the script': {
    url: index,
    alter: (path) => (/index-.*\.js$/.test(path) ? { body: 'let a = @future' } : {}),
    message: /browser is too old/,
  },
  'a browser without WebAssembly': {
    url: file,
    initScript: 'delete window.WebAssembly',
    message: /WebAssembly is turned off/,
  },
}

for (const [name, { url, message, alter, initScript, sandbox }] of Object.entries(failures)) {
  test(`the page explains ${name}`, async (t) => {
    site.alter = alter
    const page = await site.open(t)
    if (initScript) await page.addInitScript(initScript)
    if (sandbox === undefined) {
      await page.goto(url())
      await page.getByText(message).waitFor()
    } else {
      await writeFile(
        join(site.folder, 'course.html'),
        `<iframe src="${url()}" sandbox="${sandbox}" width="900" height="600"></iframe>`,
      )
      await page.goto(site.url('course.html'))
      await page.frameLocator('iframe').getByText(message).waitFor()
    }
    await screenshot(page, `startup-${name.replace(/\W+/g, '-')}`)
  })
}
