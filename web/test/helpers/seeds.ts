import assert from 'node:assert/strict'

/** Parses a list of seeds, such as 7,12..15. */
export function parseSeeds(text: string): number[] {
  assert.match(text, /^(\d+(\.\.\d+)?(,|$))*$/, 'seeds are written like 7,12..15')
  return [...text.matchAll(/(\d+)(?:\.\.(\d+))?/g)].flatMap(([, first, last = first]) =>
    Array.from({ length: Number(last) - Number(first) + 1 }, (_, i) => Number(first) + i),
  )
}
