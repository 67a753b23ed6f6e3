// State that belongs to something, such as a run or a page, and ends with it.
import { useState } from 'preact/hooks'

/** Like useState, but a value lasts only while `scope` returns what it returned when the value was set. */
export function useScopedState<T>(scope: () => string | number): [T | undefined, (value?: T) => void] {
  const [entry, setEntry] = useState<{ value?: T; scope: string | number }>()
  const isOver = entry !== undefined && entry.scope !== scope()
  if (isOver) setEntry(undefined) // the same scope may come back
  return [isOver ? undefined : entry?.value, (value) => setEntry({ value, scope: scope() })]
}
