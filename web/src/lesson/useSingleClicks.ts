// Keeps the second half of a double click from pressing a control that the first half has put under the pointer.
import { useLayoutEffect } from 'preact/hooks'

// Not all touch screens count clicks in event.detail, so a double click is recognised by its time and place.
const longestPause = 500 // in ms
const farthest = 12 // in pixels

export function useSingleClicks(): void {
  useLayoutEffect(() => {
    let last = { at: -Infinity, x: 0, y: 0, meaning: '' }
    const click = (e: MouseEvent) => {
      if (e.detail === 0) return // the keyboard, or a label that passes its click on
      const meaning = (e.target as Element).closest('a, button, label')?.textContent ?? ''
      const near = Math.hypot(e.clientX - last.x, e.clientY - last.y) <= farthest
      if (near && e.timeStamp - last.at <= longestPause && meaning !== last.meaning) {
        e.preventDefault()
        e.stopPropagation()
      } else last = { at: e.timeStamp, x: e.clientX, y: e.clientY, meaning }
    }
    const key = (e: KeyboardEvent) => e.repeat && e.key === 'Enter' && e.preventDefault()
    addEventListener('click', click, true)
    addEventListener('keydown', key, true)
    return () => {
      removeEventListener('click', click, true)
      removeEventListener('keydown', key, true)
    }
  }, [])
}
