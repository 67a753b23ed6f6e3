// Turns glossary terms in a text into buttons that show the definition. The CLI and the manual share the glossary.
import { useId } from 'preact/hooks'
import terms from '../../../lab/terms/terms.json'

export { terms }

const defined = new Map(
  terms.flatMap((t) => [t.term, ...(t.also ?? [])].map((name) => [name.toLowerCase(), t] as const)),
)

/** Matches any term. Longer terms come first, so that "Byzantine generals" does not match as "Byzantine". */
const names = new RegExp(
  `\\b(${[...defined.keys()].sort((a, b) => b.length - a.length).join('|')})s?\\b([.,:;?!)]*)`,
  'gi',
)

/** Renders a text in which the first occurrence of each term is clickable. */
export function TextWithTerms({ text }: { text: string }) {
  const seen = new Set<string>()
  const parts: (string | [word: string, term: string, mark: string])[] = []
  let end = 0
  for (const found of text.matchAll(names)) {
    const { term } = defined.get(found[1].toLowerCase())!
    if (seen.has(term)) continue
    seen.add(term)
    parts.push(text.slice(end, found.index), [found[0].slice(0, found[0].length - found[2].length), term, found[2]])
    end = found.index + found[0].length
  }
  return (
    <>
      {[...parts, text.slice(end)].map((p) =>
        typeof p === 'string' ? p : <Term key={p[1]} word={p[0]} term={p[1]} mark={p[2]} />,
      )}
    </>
  )
}

/**
 * Renders a term with its definition in a popover. `mark` is the punctuation after the term, which must not wrap onto
 * the next line.
 */
function Term({ word, term, mark }: { word: string; term: string; mark: string }) {
  const id = useId()
  const { is } = defined.get(term.toLowerCase())!
  const place = (e: Event) => {
    const note = e.currentTarget as HTMLElement
    const at = note.previousElementSibling!.firstElementChild!.getBoundingClientRect()
    note.style.left = `${Math.max(8, Math.min(at.left, innerWidth - note.offsetWidth - 8))}px`
    note.style.top = `${at.bottom + note.offsetHeight + 12 > innerHeight ? at.top - note.offsetHeight - 6 : at.bottom + 6}px`
  }
  return (
    <>
      <span class="unbroken">
        <button type="button" class="term" popovertarget={id}>
          {word}
        </button>
        {mark}
      </span>
      <span id={id} class="meaning" popover="auto" role="note" onToggle={place}>
        {is}
      </span>
    </>
  )
}
