// Mirrors the selected time, the picked payment and the viewpoint node in the URL's fragment.
import type { Store } from './store'

/** Encodes the view as a query string. It is empty for the default view. */
export function viewQuery({ view, picked }: Store): string {
  const q = new URLSearchParams()
  if (view.at !== 'live') q.set('at', new Date(view.at).toISOString())
  if (picked) q.set('pick', picked)
  if (view.from) q.set('from', view.from)
  return q.toString().replaceAll('%3A', ':')
}

/** Restores the view from a query string. */
export function applyViewQuery(store: Store, query: string): void {
  const q = new URLSearchParams(query)
  const at = Date.parse(q.get('at') ?? '')
  store.picked = q.get('pick') ?? ''
  store.setViewpoint(q.get('from') ?? '')
  if (Number.isNaN(at)) store.goLive()
  else store.seekExact(at)
}

/** Keeps the home page's URL and the view in sync, in both directions. */
export function syncUrl(store: Store): void {
  const currentQuery = () => /^#\/?\?(.*)/.exec(location.hash)?.[1]
  const apply = () => {
    const query = currentQuery()
    if (query !== undefined && query !== viewQuery(store)) applyViewQuery(store, query)
  }
  addEventListener('hashchange', apply)
  apply()
  window.setInterval(() => {
    const onHomePage = /^#?\/?(\?|$)/.test(location.hash)
    if (!onHomePage || store.view.playing || (currentQuery() ?? '') === viewQuery(store)) return
    const url = new URL(location.href) // a relative URL would resolve against the parent of a srcdoc frame
    url.hash = '#/' + (viewQuery(store) && '?' + viewQuery(store))
    history.replaceState(null, '', url)
  }, 500)
}
