// Small hooks that many components use.
import { createContext } from 'preact'
import { useContext, useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { Store } from '../model/store'

export const StoreContext = createContext<Store | undefined>(undefined)

/** Returns the store, and re-renders the component when the store changes, at most once per frame. */
export function useStore(): Store {
  const store = useContext(StoreContext) as Store
  const [, redraw] = useState(0)
  // A plain effect would miss the changes between the first render and its paint.
  useLayoutEffect(() => {
    let frame = 0
    const stop = store.subscribe(() => {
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

/** Returns the factor by which drawings are scaled. It follows the root font size, which grows on large screens. */
export const pageScale = (): number => parseFloat(getComputedStyle(document.documentElement).fontSize) / 15

const narrowQuery = matchMedia('(max-width: 820px)')

/** Reports whether the viewport is narrow enough for the phone layout. */
export function useNarrow(): boolean {
  const [narrow, set] = useState(narrowQuery.matches)
  useEffect(() => {
    const change = () => set(narrowQuery.matches)
    narrowQuery.addEventListener('change', change)
    return () => narrowQuery.removeEventListener('change', change)
  }, [])
  return narrow
}

/** Returns a ref that holds the value of the latest render, for use in callbacks that outlive the render. */
export function useLatest<T>(value: T): { current: T } {
  const ref = useRef(value)
  ref.current = value
  return ref
}

/** Listens for an event on the window while the component is mounted. */
export function useWindowEvent<K extends keyof WindowEventMap>(type: K, handler: (e: WindowEventMap[K]) => void): void {
  const latest = useLatest(handler)
  useLayoutEffect(() => {
    const listener = (e: WindowEventMap[K]) => latest.current(e)
    addEventListener(type, listener)
    return () => removeEventListener(type, listener)
  }, [type, latest])
}

/** After each render, fetches the data that the render missed in the timeline's caches, and then renders again. */
export function usePendingRequests(store: Store): void {
  useEffect(() => {
    if (store.timeline.lost) return
    const fast = (store.source.time?.speed ?? 0) > 10 // a fast simulation re-renders often enough anyway
    void store.timeline.fetchPending().then(
      (fetched) => fetched && !fast && store.notify(),
      () => {}, // the next update reports a lost connection
    )
  })
}

/**
 * Restores the focus when a focused button inside `box` is removed. The focus moves to the button with the class
 * `strong`, else to the first button, else to `box`.
 */
export function useFocusRecovery(box: { current: HTMLElement | null }): void {
  const last = useRef<Element | null>(null)
  useLayoutEffect(() => {
    const element = box.current
    const into = (e: FocusEvent) => {
      last.current = e.target as Element
    }
    const out = (e: FocusEvent) =>
      queueMicrotask(() => {
        if (last.current === e.target && last.current?.isConnected) last.current = null
      })
    element?.addEventListener('focusin', into)
    element?.addEventListener('focusout', out)
    return () => {
      element?.removeEventListener('focusin', into)
      element?.removeEventListener('focusout', out)
    }
  }, [box])
  useLayoutEffect(() => {
    if (!last.current || last.current.isConnected) return
    last.current = null
    if (document.activeElement === document.body)
      (
        box.current?.querySelector<HTMLElement>('button.strong:enabled') ??
        box.current?.querySelector<HTMLElement>('button:enabled') ??
        box.current
      )?.focus({ preventScroll: true })
  })
}

/** Returns a ref, and the current size in pixels of the element that it is attached to. */
export function useSize<T extends Element>(): [{ current: T | null }, { width: number; height: number }] {
  const ref = useRef<T>(null)
  const [width, setWidth] = useState(0)
  const [height, setHeight] = useState(0)
  useEffect(() => {
    const watcher = new ResizeObserver(([{ contentRect }]) => {
      setWidth(Math.floor(contentRect.width))
      setHeight(Math.floor(contentRect.height))
    })
    if (ref.current) watcher.observe(ref.current)
    return () => watcher.disconnect()
  }, [])
  return [ref, { width, height }]
}

/** Like useSize, for the width only. */
export function useWidth<T extends Element>(): [{ current: T | null }, number] {
  const [ref, { width }] = useSize<T>()
  return [ref, width]
}

/** Returns `n`, updated at most once per `interval` ms. */
export function useThrottled(n: number, interval: number): number {
  const [kept, keep] = useState(n)
  const latest = useLatest(n)
  useEffect(() => {
    const timer = window.setInterval(() => keep(latest.current), interval)
    return () => window.clearInterval(timer)
  }, [interval, latest])
  return kept
}

/** Sets the document's title. */
export function useTitle(title: string): void {
  useEffect(() => {
    document.title = `${title.replace(/\.$/, '')} · Cairn`
  }, [title])
}
