// Reads colours from the style sheet's custom properties, so that canvas drawings follow the light or dark theme.
import type { Depth } from '../model/timeline'

const maxDepth = 6

export const depthClass = (d: Depth): string => (d == null ? 'unknown' : d < 0 ? 'off' : String(Math.min(d, maxDepth)))

let cache: Map<string, string> | undefined

/** Returns the colour of a confirmation depth. */
export const depthColour = (d: Depth): string => cssColour('d-' + depthClass(d))

/** Returns the value of the CSS custom property `--name`. */
export function cssColour(name: string): string {
  cache ??= new Map()
  let found = cache.get(name)
  if (found === undefined)
    cache.set(
      name,
      (found = getComputedStyle(document.documentElement)
        .getPropertyValue('--' + name)
        .trim()),
    )
  return found
}

/** Must be called when the theme changes. */
export const clearColourCache = (): void => {
  cache = undefined
}
