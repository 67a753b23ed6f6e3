// Turns glossary terms in a text into buttons that show the definition. The CLI and the manual share the glossary.
import type { ComponentChildren } from 'preact'
import { useId } from 'preact/hooks'
import terms from '../../../lab/terms/terms.json'
import { language, say } from '../text/catalogue'

/** The terms in the page's language. The first name is the term itself, and the others are its synonyms and forms. */
export const glossary = terms.map(({ term, also = [], is }) => ({
  names: say([term, ...also].join(', '), 'glossary')
    .split(/[,،、，]/)
    .map((name) => name.trim())
    .filter(Boolean),
  definition: say(is),
}))

const lowerCase = (text: string): string => text.toLocaleLowerCase(language)

const definitions = new Map(glossary.flatMap((term) => term.names.map((name) => [lowerCase(name), term.definition])))

/** Longer names come first, so that "Byzantine generals" does not match as "Byzantine". */
const alternatives = [...definitions.keys()]
  .sort((a, b) => b.length - a.length)
  .map((name) => name.replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&'))

/** A letter that continues a word. The scripts that are written without spaces have none. */
const letter = String.raw`(?![\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Thai}])[\p{L}\p{M}\p{N}]`

/** Matches a word that is a term, the term's name in it, and the punctuation after it. */
const termPattern = new RegExp(`(?<!${letter})((${alternatives.join('|')})s?)(?!${letter})([.,:;?!)]*)`, 'giu')

/** Renders a translated text in which the first occurrence of each term is clickable. */
export function TextWithTerms({ text }: { text: string }) {
  const seen = new Set<string>()
  const parts: ComponentChildren[] = []
  let end = 0
  for (const { 0: all, 1: word, 2: name, 3: mark, index } of text.matchAll(termPattern)) {
    const definition = definitions.get(lowerCase(name))
    if (!definition || seen.has(definition)) continue
    seen.add(definition)
    parts.push(text.slice(end, index), <Term key={definition} {...{ word, definition, mark }} />)
    end = index + all.length
  }
  return <>{[...parts, text.slice(end)]}</>
}

/**
 * Renders a term with its definition in a popover. `mark` is the punctuation after the term, which must not wrap onto
 * the next line.
 */
function Term({ word, definition, mark }: { word: string; definition: string; mark: string }) {
  const id = useId()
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
        {definition}
      </span>
    </>
  )
}
