// The search field.
import { useContext, useEffect, useRef, useState } from 'preact/hooks'
import { StoreContext, useWindowEvent } from '../hooks/common'
import { cleanInput, findById, findNode } from '../model/search'
import type { Store } from '../model/store'
import { navigate } from '../model/urlState'
import { rpc, RpcError } from '../sources/source'
import { t } from '../text/catalogue'
import { Form } from './Form'

let focusOnMount = false

/** Makes the / key focus the search field. If the current page has none, it opens a page that does. */
export function useSearchShortcut(store: Store): void {
  useWindowEvent('keydown', (e) => {
    if (e.key !== '/' || (e.target as Element).closest('input, select, textarea')) return
    e.preventDefault()
    const field = document.querySelector<HTMLElement>('.search input')
    focusOnMount = !field
    if (field) field.focus()
    else navigate(store, '#/nodes')
  })
}

/** Returns the routes to a node's name, a full or shortened ID, a block height or an address, tried in this order. */
async function routesTo(store: Store, text: string, signal: AbortSignal): Promise<string[]> {
  const node = findNode(store.timeline, text)
  if (node) {
    store.setViewpoint(node.id)
    return ['#/']
  }
  const found = await findById(store.timeline, text, signal)
  if (found.length > 0) return found.map(({ kind, id }) => `#/${kind}/${id}`)
  if (/^\d+$/.test(text)) return ['#/block/' + (await rpc<string>(store.source, 'getblockhash', Number(text)))]
  await rpc(store.source, 'getaddresshistory', text, 1)
  return ['#/address/' + text]
}

export function SearchBox() {
  const store = useContext(StoreContext)!
  const field = useRef<HTMLInputElement>(null)
  const running = useRef<AbortController | undefined>(undefined)
  const [message, setMessage] = useState('')
  useEffect(() => {
    if (focusOnMount) field.current?.focus()
    focusOnMount = false
    return () => running.current?.abort()
  }, [])
  const cancel = () => {
    running.current?.abort()
    setMessage('')
  }
  const search = async (text: string) => {
    cancel()
    running.current = new AbortController()
    const { signal } = running.current
    setMessage(t('searching …'))
    const routes = await routesTo(store, text, signal).catch((e) => (e instanceof RpcError ? [] : undefined))
    if (signal.aborted) return
    if (!routes) return setMessage(t('the node does not answer'))
    if (routes.length === 0) return setMessage(t('nothing is known by that name'))
    if (routes.length > 1) return setMessage(t('several ids match: give more digits'))
    setMessage('')
    field.current!.value = ''
    navigate(store, routes[0])
  }
  return (
    <Form role="search" class="search" onSubmit={() => void search(cleanInput(field.current?.value ?? ''))}>
      <input
        ref={field}
        type="search"
        aria-label={t('Find a payment, block, height or address')}
        placeholder={t('id, height or address')}
        spellcheck={false}
        autocomplete="off"
        onInput={cancel}
      />
      <span role="status" class={message ? 'wrong' : 'hidden'}>
        {message}
      </span>
      <button type="submit" hidden />
    </Form>
  )
}
