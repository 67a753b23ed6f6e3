// Compares what two tabs say about a past moment. A tab that was opened later may know less, but nothing else.
import type { Page } from 'playwright-core'
import { until } from './realNode'
import { compare, visit } from './routes'

type Facts = { [subject: string]: string }

const isUnknown = (text: string): boolean => /not recorded|unknown/.test(text)

/** Runs in the browser, on the home page or on a payment's page. */
function readFacts(): Facts {
  const all = (selector: string) => [...document.querySelectorAll<HTMLElement>(selector)]
  return Object.fromEntries([
    ...all('.link[data-at]').map((e) => [`link ${e.dataset.at}`, e.ariaLabel]),
    ...all('.depths li').map((e) => [`depth on ${e.children[1].textContent}`, e.children[2].textContent]),
    ...all('.facts-list .outcome').map((e) => ['verdict', e.textContent]),
  ])
}

/** Returns the facts of a tab, or undefined while they are loading. A page that is unknown as a whole has none. */
async function factsOf(tab: Page): Promise<Facts | undefined> {
  const facts = await tab.evaluate(readFacts)
  const texts = Object.values(facts)
  if (texts.length > 0) return texts.includes('…') ? undefined : facts
  return isUnknown((await tab.locator('main h1').allTextContents()).join()) ? facts : undefined
}

/** Returns the differences between two tabs that show one route. */
async function differences(first: Page, second: Page): Promise<string[]> {
  const [known, shown] = await Promise.all([first, second].map(factsOf))
  if (!known || !shown) return ['a tab is still loading']
  if (Object.keys(shown).length === 0) return []
  return Object.keys(known)
    .filter((subject) => !isUnknown(known[subject]) && !isUnknown(shown[subject] ?? ''))
    .flatMap((subject) => compare(subject, shown[subject], known[subject]))
}

/** Opens some routes at a time, in a page and in a new tab, and waits until they agree for at most `limit` ms each. */
export async function compareSecondTab(first: Page, at: number, routes: string[], limit: number): Promise<void> {
  const second = await first.context().newPage()
  const query = `?at=${new Date(at).toISOString()}`
  await second.goto(first.url().replace(/#.*|$/, `#/${query}`))
  for (const route of routes) {
    for (const tab of [first, second]) {
      await visit(tab, route + query)
      await tab.getByRole('button', { name: 'back to live' }).waitFor()
    }
    await until(async () => (await differences(first, second)).map((d) => `#/${route}${query}: ${d}`).join('\n'), limit)
  }
  await second.close()
  await visit(first, '')
}
