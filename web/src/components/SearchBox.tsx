// The search field of the detail pages.
import { useEffect, useRef, useState } from 'preact/hooks'
import { useStore, useWindowEvent } from '../hooks/common'
import { cleanInput, findById, findNode } from '../model/search'
import { rpc } from '../sources/source'
import { Form } from './Form'

let focusOnMount = false

/** Makes the / key focus the search field. If the current page has none, it opens a page that does. */
export function useSearchShortcut(): void {
  useWindowEvent('keydown', (e) => {
    if (e.key !== '/' || (e.target as Element).closest('input, select, textarea')) return
    e.preventDefault()
    const field = document.querySelector<HTMLElement>('.search input')
    focusOnMount = !field
    if (field) field.focus()
    else location.hash = '#/nodes'
  })
}

/** Searches for a node name, a full or shortened ID, a block height or an address, in this order. */
export function SearchBox() {
  const store = useStore()
  const field = useRef<HTMLInputElement>(null)
  const [error, setError] = useState('')
  useEffect(() => {
    if (focusOnMount) field.current?.focus()
    focusOnMount = false
  }, [])
  const search = async (text: string) => {
    setError('')
    const known = findById(store.timeline, text)
    const node = findNode(store.timeline, text)
    try {
      if (node) {
        store.setViewpoint(node.id)
        location.hash = '#/'
      } else if (known) location.hash = `#/${known.kind}/${known.id}`
      else if (/^\d+$/.test(text))
        location.hash = '#/block/' + (await rpc<string>(store.source, 'getblockhash', Number(text)))
      else if (/^[0-9a-f]{64}$/i.test(text)) {
        const { kind } = await rpc<{ kind: string }>(store.source, 'getconvergence', text.toLowerCase())
        location.hash = (kind === 'tx' ? '#/payment/' : '#/block/') + text.toLowerCase()
      } else {
        await rpc(store.source, 'getaddresshistory', text, 1)
        location.hash = '#/address/' + text
      }
      if (field.current) field.current.value = ''
    } catch {
      setError('nothing is known by that name')
    }
  }
  return (
    <Form role="search" class="search" onSubmit={() => void search(cleanInput(field.current?.value ?? ''))}>
      <input
        ref={field}
        type="search"
        aria-label="Find a payment, block, height or address"
        placeholder="id, height or address"
        spellcheck={false}
        autocomplete="off"
        onInput={() => setError('')}
      />
      <span role="status" class={error ? 'wrong' : 'hidden'}>
        {error}
      </span>
      <button type="submit" hidden />
    </Form>
  )
}
