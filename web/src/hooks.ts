import { createContext } from 'preact'
import { useContext, useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { ask } from './source'
import type { Store } from './view'

export const StoreContext = createContext<Store | undefined>(undefined)

/** The store; the component is drawn again, once a frame, when it changes. */
export function useStore(): Store {
  const store = useContext(StoreContext) as Store
  const [, redraw] = useState(0)
  useEffect(() => {
    let frame = 0
    const stop = store.watch(() => {
      frame ||= requestAnimationFrame(() => {
        frame = 0
        redraw((n) => n + 1)
      })
    })
    return () => {
      cancelAnimationFrame(frame)
      stop()
    }
  }, [store])
  return store
}

/** How many pixels a unit of length has: the type is larger on a projector, and drawings grow with it. */
export const unit = (): number => parseFloat(getComputedStyle(document.documentElement).fontSize) / 15

/** Whether the page is as narrow as on a phone. */
export function useNarrow(): boolean {
  const query = matchMedia('(max-width: 820px)')
  const [narrow, set] = useState(query.matches)
  useEffect(() => {
    const change = () => set(query.matches)
    query.addEventListener('change', change)
    return () => query.removeEventListener('change', change)
  }, [])
  return narrow
}

/**
 * Keeps the focus in an element when its focused button disappears, because an event took effect: it moves to the
 * button that is offered next, marked with the class strong, to the first one, or to the element itself.
 */
export function useKeptFocus(box: { current: HTMLElement | null }): void {
  const last = useRef<Element | null>(null)
  useLayoutEffect(() => {
    const element = box.current
    const into = (e: FocusEvent) => {
      last.current = e.target as Element
    }
    const out = (e: FocusEvent) =>
      queueMicrotask(() => {
        if ((e.target as Element).isConnected) last.current = null
      })
    element?.addEventListener('focusin', into)
    element?.addEventListener('focusout', out)
    return () => {
      element?.removeEventListener('focusin', into)
      element?.removeEventListener('focusout', out)
    }
  }, [])
  useLayoutEffect(() => {
    if (!last.current || last.current.isConnected) return
    last.current = null
    if (document.activeElement === document.body)
      (
        box.current?.querySelector<HTMLElement>('button.strong:enabled') ??
        box.current?.querySelector<HTMLElement>('button:enabled') ??
        box.current
      )?.focus()
  })
}

/** The width of an element, in pixels. */
export function useWidth<T extends Element>(): [{ current: T | null }, number] {
  const ref = useRef<T>(null)
  const [width, set] = useState(0)
  useEffect(() => {
    const watcher = new ResizeObserver(([e]) => set(Math.floor(e.contentRect.width)))
    if (ref.current) watcher.observe(ref.current)
    return () => watcher.disconnect()
  }, [])
  return [ref, width]
}

interface Answer<T> {
  value?: T // the last one, also when a later question failed
  error?: string
}

/** What the source answers to a call. It is asked once more when again changes, but never before it answered. */
export function useAnswer<T>(again: number, ...call: [string, ...unknown[]]): Answer<T> {
  const { source } = useContext(StoreContext) as Store
  const [state, set] = useState<Answer<T> & { key: string }>({ key: '' })
  const [, turn] = useState(0)
  const question = useRef({ asked: '', open: false, over: false })
  const key = JSON.stringify(call)
  useEffect(() => {
    const q = question.current
    const wanted = `${key} ${again}`
    if (q.open || q.asked === wanted) return
    Object.assign(q, { asked: wanted, open: true })
    const done = (a: Answer<T>) => {
      q.open = false
      if (q.over) return
      set((before) => ({ key, ...(before.key === key && { value: before.value }), ...a }))
      turn((n) => n + 1)
    }
    ask<T>(source, ...call).then(
      (value) => done({ value, error: undefined }),
      (e: Error) => done({ error: e.message }),
    )
  })
  useEffect(
    () => () => {
      question.current.over = true
    },
    [],
  )
  return state.key === key ? state : {}
}

/** A number that follows another one, but not more often than every so many ms. */
export function useSeldom(n: number, pause: number): number {
  const [kept, keep] = useState(n)
  const latest = useRef(n)
  latest.current = n
  useEffect(() => {
    const timer = window.setInterval(() => keep(latest.current), pause)
    return () => window.clearInterval(timer)
  }, [pause])
  return kept
}

/** The title of the window. */
export function useTitle(title: string): void {
  useEffect(() => {
    document.title = `${title.replace(/\.$/, '')} · Cairn`
  }, [title])
}
