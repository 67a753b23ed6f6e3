// Translates the texts of the lesson. The English text is the key, as in gettext. `make lesson-text` collects the calls
// of t, tn, tc and rich in the template for translators, so their texts must be string literals.

/** The JSON that `cairn lab page --language` embeds. It contains only entries whose placeholders are right. */
interface Translation {
  language: string // BCP 47 tag
  credit: string // who translated it; may be empty
  plurals: number[] // index of the plural form for the numbers 0 to 199; larger numbers repeat 100 to 199
  texts: Record<string, string[]> // the forms of each English text; a context precedes the text and \u0004
}

/** A text with its values, as the Go package internal/phrase sends it. */
export interface Phrase {
  text: string
  plural?: string
  values?: Record<string, unknown> | null
}

export type Values = { [placeholder: string]: string | number | Phrase }

const embedded = globalThis.document?.getElementById('translation')?.textContent
const translation = embedded ? (JSON.parse(embedded) as Translation) : undefined
const texts = new Map(Object.entries(translation?.texts ?? {}))

export const language = translation?.language ?? 'en'
export const translationCredit = translation?.credit ?? ''

const numbers = new Intl.NumberFormat(language, { maximumFractionDigits: 8, numberingSystem: 'latn' })

/** Formats a number with the language's decimal mark, and thin no-break spaces between thousands. */
export const formatNumber = (n: number): string =>
  numbers
    .formatToParts(n)
    .map((part) => (part.type === 'group' ? '\u202f' : part.value))
    .join('')

/** Splits a text at its placeholders, and replaces them. Values are inserted as they are, never searched again. */
function fill<T>(text: string, values: Record<string, T | number>): (string | T)[] {
  return text.split(/\{(\w+)\}/).map((part, i) => {
    if (i % 2 === 0) return part
    const value = values[part]
    return typeof value === 'number' ? formatNumber(value) : Object.hasOwn(values, part) ? value : `{${part}}`
  })
}

const fillText = (text: string, values: Values = {}): string =>
  fill(text, values)
    .map((part) => (typeof part === 'object' ? say(part) : part))
    .join('')

const lookUp = (text: string, context?: string): string =>
  texts.get(context ? `${context}\u0004${text}` : text)?.[0] ?? text

/** Translates a text, and replaces each {name} with its value. */
export const t = (text: string, values?: Values): string => fillText(lookUp(text), values)

/** Translates a text that depends on the whole number n, which replaces {n}. */
export function tn(one: string, many: string, n: number, values?: Values): string {
  const size = Math.abs(n)
  const form = translation?.plurals[size < 200 ? size : 100 + (size % 100)] ?? -1
  return fillText(texts.get(one)?.[form] ?? (size === 1 ? one : many), { n, ...values })
}

/** Translates a short text that has several meanings. The context tells translators which one it is. */
export const tc = (context: string, text: string, values?: Values): string => fillText(lookUp(text, context), values)

/** Translates a text whose values include elements, and returns children for JSX. */
export const rich = <T>(text: string, values: Record<string, T | string | number>): (string | T)[] =>
  fill<T | string>(lookUp(text), values)

/** Translates a text that comes from the simulator or the glossary. Any other text is returned unchanged. */
export function say(phrase: Phrase | string, context?: string): string {
  if (typeof phrase === 'string') return lookUp(phrase, context)
  const values = (phrase.values ?? {}) as Values
  return phrase.plural ? tn(phrase.text, phrase.plural, Number(values.n), values) : t(phrase.text, values)
}
