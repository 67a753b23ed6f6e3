// Follows the URL's fragment, which selects the page.
import { useEffect, useState } from 'preact/hooks'
import type { Store } from '../model/store'
import { navigate } from '../model/urlState'
import { useWindowEvent } from './common'

/** Returns the parts of the fragment's path. Links within the page keep the store's view. */
export function useRoute(store: Store): string[] {
  const [hash, set] = useState(location.hash)
  useWindowEvent('hashchange', () => {
    set(location.hash)
    window.scrollTo(0, 0)
    // The focus makes screen readers announce the new page. WebKit would scroll the top bar out of the window.
    document.getElementById('content')?.focus({ preventScroll: true })
  })
  useEffect(restoreScroll, [hash])
  useWindowEvent('click', (e) => {
    const href = (e.target as Element).closest('a')?.getAttribute('href')
    const opensTab = e.ctrlKey || e.metaKey || e.shiftKey
    if (!href?.startsWith('#') || e.defaultPrevented || opensTab) return
    if (location.protocol !== 'about:') history.replaceState({ scrollY }, '')
    e.preventDefault() // in a srcdoc frame, the browser would also resolve the link against the parent's URL
    navigate(store, href)
  })
  return hash
    .replace(/^#\/?|\?.*/g, '')
    .split('/')
    .map(decode)
}

function decode(part: string): string {
  try {
    return decodeURIComponent(part)
  } catch {
    return part // it has a stray %
  }
}

/** After Back, scrolls to where the user followed a link, once the page has loaded enough of its content. */
function restoreScroll(): (() => void) | undefined {
  const top = (history.state as { scrollY?: number } | null)?.scrollY
  if (!top) return undefined
  const watcher = new ResizeObserver(() => {
    if (document.documentElement.scrollHeight - innerHeight < Math.floor(top)) return
    window.scrollTo(0, top)
    watcher.disconnect()
  })
  watcher.observe(document.getElementById('content')!)
  return () => watcher.disconnect()
}
