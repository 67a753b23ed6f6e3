// Follows the URL's fragment, which selects the page.
import { useEffect, useState } from 'preact/hooks'
import { useWindowEvent } from './common'

/** Returns the parts of the fragment's path. */
export function useRoute(): string[] {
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
    if (!href?.startsWith('#') || e.defaultPrevented) return
    if (location.protocol !== 'about:') return history.replaceState({ scrollY }, '')
    // In a srcdoc frame, the browser would resolve these links against the parent's URL, and leave the page.
    e.preventDefault()
    location.hash = href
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
