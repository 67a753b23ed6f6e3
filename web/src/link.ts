// The page's address holds what is looked at: the moment, the picked payment, the node that is looked from.
import type { Store } from './view'

/** What stands behind the ? of the first page's address; empty for its own node, live. */
export function link({ view, picked }: Store): string {
  const q = new URLSearchParams()
  if (view.at !== 'live') q.set('at', new Date(view.at).toISOString())
  if (picked) q.set('pick', picked)
  if (view.from) q.set('from', view.from)
  return q.toString().replaceAll('%3A', ':')
}

/** Looks at what a link names. */
export function follow(store: Store, query: string): void {
  const q = new URLSearchParams(query)
  const at = Date.parse(q.get('at') ?? '')
  store.picked = q.get('pick') ?? ''
  store.lookFrom(q.get('from') ?? '')
  if (Number.isNaN(at)) store.live()
  else store.visit(at)
}
