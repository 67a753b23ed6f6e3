// What the page knows about the answer to a question. A missing answer is never an empty list, a zero or "not found".
import { RpcError, type Coverage } from '../sources/source'

/**
 * - known: the source has answered, and still does.
 * - last known: it has answered, but not since it last failed.
 * - unknown: it has not answered. Without a `failure`, the first answer is still due.
 */
export type Certainty = 'known' | 'last known' | 'unknown'

/** An answer, or the lack of one. `value` is undefined if `certainty` is 'unknown', or if the answer is a denial. */
export interface Knowledge<T> extends Coverage {
  certainty: Certainty
  value?: T
  denial?: string // the source's message, if it has answered that the subject does not exist
  failure?: Error // why the latest attempt has brought no answer
}

export const certaintyOf = (hasAnswer: boolean, isCurrent: boolean): Certainty =>
  !hasAnswer ? 'unknown' : isCurrent ? 'known' : 'last known'

export const nothingKnown: Knowledge<never> = { certainty: 'unknown', answered: [], missing: [] }

/** Returns what is known after a result has arrived. A denial counts only if no node's answer is missing. */
export function afterResult<T>(before: Knowledge<T>, result: unknown, coverage: Coverage): Knowledge<T> {
  if (!(result instanceof RpcError)) return { certainty: 'known', value: result as T, ...coverage }
  if (!result.isDenial()) return afterFailure(before, result)
  if (coverage.missing.length === 0) return { certainty: 'known', denial: result.message, ...coverage }
  return { ...afterFailure(before, new Error('The nodes that answer do not know it.')), ...coverage }
}

/** Returns what is known after an attempt has failed. It keeps the last value, but not a denial. */
export function afterFailure<T>(before: Knowledge<T>, failure?: Error): Knowledge<T> {
  return { ...before, certainty: certaintyOf(before.value !== undefined, false), denial: undefined, failure }
}

/** Marks a heading that may be outdated. */
export const qualify = (certainty: Certainty, text: string): string =>
  certainty === 'last known' ? `Last known: ${text}` : text
