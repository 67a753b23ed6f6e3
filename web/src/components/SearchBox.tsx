// The search field.
import { useContext, useEffect, useRef } from 'preact/hooks'
import { StoreContext } from '../hooks/common'
import { useScopedState } from '../hooks/useScopedState'
import { useShortcuts } from '../hooks/useShortcuts'
import { cleanInput, findNode, search, type SearchResult } from '../model/search'
import type { Store } from '../model/store'
import { currentRoute, navigate } from '../model/urlState'
import { RpcError } from '../sources/source'
import { t } from '../text/catalogue'
import { describeAbsence } from '../text/status'
import { Form } from './Form'

let focusOnMount = false

/** Makes the / key focus the search field. If the current page has none, it opens a page that does. */
export function useSearchShortcut(store: Store): void {
  useShortcuts({
    '/': (e) => {
      e.preventDefault()
      const field = document.querySelector<HTMLElement>('.search input')
      focusOnMount = !field
      if (field) field.focus()
      else navigate(store, '#/nodes')
    },
  })
}

/** Says why a search has not led to one page. Only real nodes can be missing, so that text is not translated. */
function describeMiss(store: Store, { matches, missing, failure }: SearchResult): string {
  if (matches.length > 1) return t('several ids match: give more digits')
  if (missing.length > 0) return `unknown: ${describeAbsence(store, missing)}`
  if (failure) return failure instanceof RpcError ? failure.message : t('the node does not answer')
  return t('nothing is known by that name')
}

export function SearchBox() {
  const store = useContext(StoreContext)!
  const field = useRef<HTMLInputElement>(null)
  const running = useRef<AbortController | undefined>(undefined)
  const [message, setMessage] = useScopedState<string>(currentRoute)
  useEffect(() => {
    if (focusOnMount) field.current?.focus()
    focusOnMount = false
    return () => running.current?.abort()
  }, [])
  const cancel = () => {
    running.current?.abort()
    setMessage('')
  }
  const show = (route: string) => {
    setMessage('')
    field.current!.value = ''
    navigate(store, route)
  }
  const submit = async (text: string) => {
    cancel()
    const node = findNode(store.timeline, text)
    if (node) {
      store.setViewpoint(node.id)
      return show('#/')
    }
    running.current = new AbortController()
    const { signal } = running.current
    const route = currentRoute()
    setMessage(t('searching …'))
    const result = await search(store, text, signal)
    if (signal.aborted || currentRoute() !== route) return
    if (result.matches.length !== 1) return setMessage(describeMiss(store, result))
    const [{ kind, id }] = result.matches
    show(`#/${kind}/${id}`)
  }
  return (
    <Form role="search" class="search" onSubmit={() => void submit(cleanInput(field.current?.value ?? ''))}>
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
