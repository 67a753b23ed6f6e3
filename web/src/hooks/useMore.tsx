// Shows a long list in parts.
import { useState } from 'preact/hooks'
import { formatNumber } from '../text/format'

/** Returns the first `step` items, and a button that doubles their number, unless all are shown. */
export function useMore<T>(items: T[], step: number) {
  const [count, setCount] = useState(step)
  const more = items.length > count && (
    <button class="link-like" onClick={() => setCount(2 * count)}>
      and {formatNumber(items.length - count)} more
    </button>
  )
  return { shown: items.slice(0, count), more }
}
