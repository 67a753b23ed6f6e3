// Dragging goes through time; two fingers, and the wheel with Ctrl, show more or less of it.
import { useEffect } from 'preact/hooks'
import type { Store } from './view'

const least = 4 // pixels that a pointer moves before it drags: less is a click

export function usePan(svg: { current: SVGSVGElement | null }, store: Store, width: number): void {
  useEffect(() => {
    const element = svg.current
    if (!element) return
    const fingers = new Map<number, number>() // where each pointer is
    let dragged = 0
    const down = (e: PointerEvent) => {
      if (e.button) return
      fingers.set(e.pointerId, e.clientX)
      dragged = 0
    }
    const move = (e: PointerEvent) => {
      const before = fingers.get(e.pointerId)
      if (before === undefined) return
      const others = [...fingers].filter(([id]) => id !== e.pointerId).map(([, x]) => x)
      fingers.set(e.pointerId, e.clientX)
      dragged += Math.abs(e.clientX - before)
      if (dragged < least) return
      element.setPointerCapture(e.pointerId)
      if (others.length === 0) store.go(store.moment() - ((e.clientX - before) / width) * store.view.width)
      else store.zoom(Math.max(20, Math.abs(before - others[0])) / Math.max(20, Math.abs(e.clientX - others[0])))
    }
    const up = (e: PointerEvent) => fingers.delete(e.pointerId)
    const click = (e: MouseEvent) => {
      if (dragged >= least) e.preventDefault() // it ended a drag, and opens no block
    }
    const wheel = (e: WheelEvent) => {
      if (!e.ctrlKey && !e.metaKey) return
      e.preventDefault()
      store.zoom(2 ** (e.deltaY / 300))
    }
    const stop = new AbortController()
    const on = { signal: stop.signal }
    element.addEventListener('pointerdown', down, on)
    element.addEventListener('pointermove', move, on)
    element.addEventListener('pointerup', up, on)
    element.addEventListener('pointercancel', up, on)
    element.addEventListener('click', click, { ...on, capture: true })
    element.addEventListener('dragstart', (e) => e.preventDefault(), on)
    element.addEventListener('wheel', wheel, { ...on, passive: false })
    return () => stop.abort()
  }, [svg.current, store, width])
}
