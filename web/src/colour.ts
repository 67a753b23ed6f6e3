// One scale of colours for depth, everywhere. The style sheet holds it, so that light and dark differ.
import type { Depth } from './record'

const deepest = 6

export const depthName = (d: Depth): string => (d == null ? 'unknown' : d < 0 ? 'off' : String(Math.min(d, deepest)))

let scale: Map<string, string> | undefined

/** The colour of a depth, for what is painted. */
export const depthColour = (d: Depth): string => colour('d-' + depthName(d))

/** A colour of the style sheet. */
export function colour(name: string): string {
  scale ??= new Map()
  let found = scale.get(name)
  if (found === undefined)
    scale.set(
      name,
      (found = getComputedStyle(document.documentElement)
        .getPropertyValue('--' + name)
        .trim()),
    )
  return found
}

/** Call it when the style changed. */
export const forgetColours = (): void => {
  scale = undefined
}
