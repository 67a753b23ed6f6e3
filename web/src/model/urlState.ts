// The URL's fragment decides the view. It names the page, and then the selected time, the picked payment and the
// viewpoint node, as in "#/payments?at=…". So Back, a reload and a pasted link all lead to the same view.
import type { Store } from './store'

const writeInterval = 500 // in ms; browsers limit how often a page may rewrite its address

/** Encodes the view as a query string. It is empty for the default view. */
function viewQuery({ view, picked }: Store): string {
  const q = new URLSearchParams()
  if (view.at !== 'live') q.set('at', new Date(view.at).toISOString())
  if (picked) q.set('pick', picked)
  if (view.from) q.set('from', view.from)
  return q.toString().replaceAll('%3A', ':')
}

/** Restores the view from a query string. A time that the source has not reached stands for the present. */
function applyViewQuery(store: Store, query: string): void {
  const q = new URLSearchParams(query)
  const at = Date.parse(q.get('at') ?? '')
  store.picked = q.get('pick') ?? ''
  store.setViewpoint(q.get('from') ?? '')
  store.goLive() // also ends a replay
  if (at <= store.timeline.now()) store.seekExact(at)
}

/** Returns the fragment that shows a route, such as "#/nodes", with the store's view. */
function fragmentOf(store: Store, route: string): string {
  const query = viewQuery(store)
  return query ? `${route}?${query}` : route
}

/** Opens a route, such as "#/nodes", and keeps the view. */
export function navigate(store: Store, route: string): void {
  location.hash = fragmentOf(store, route)
}

/** Returns the route of the open page, such as "#/nodes". */
export const currentRoute = (): string => location.hash.replace(/\?.*/, '') || '#/'

const addressQuery = (): string => /\?(.*)/.exec(location.hash)?.[1] ?? ''

/**
 * Applies each new address to the view, and writes each change of the view into the address. A step between the present
 * and the past gets its own entry in the browser's history, so that Back undoes it.
 */
export function syncUrl(store: Store): void {
  let synced = '' // the fragment as it was last read or written
  const write = (method: 'pushState' | 'replaceState') => {
    const url = new URL(location.href) // a relative URL would resolve against the parent of a srcdoc frame
    url.hash = fragmentOf(store, currentRoute())
    if (addressQuery() !== viewQuery(store)) history[method](null, '', url)
    synced = location.hash
  }
  const read = () => {
    if (addressQuery() !== viewQuery(store)) applyViewQuery(store, addressQuery())
    write('replaceState')
  }
  const sync = () => {
    const wasLive = !new URLSearchParams(addressQuery()).has('at')
    if (location.hash !== synced) read()
    else if (wasLive !== (store.view.at === 'live')) write('pushState')
    else if (!store.view.playing) write('replaceState')
  }
  read()
  addEventListener('hashchange', sync)
  // After the user's input, the address must be current before a link or Back leaves it.
  for (const type of ['pointerup', 'click', 'keyup']) document.addEventListener(type, sync)
  window.setInterval(sync, writeInterval)
}
