// What the page knows about the answer to a question. A missing answer is never an empty list, a zero or "not found".
import { RpcError, survey, type Change, type Coverage, type RpcCall, type Source } from '../sources/source'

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

/** Makes a call, and returns what is known afterwards. */
export const inquire = <T>(source: Source, call: RpcCall, before: Knowledge<T> = nothingKnown): Promise<Knowledge<T>> =>
  survey(source, call).then(
    ({ result, ...coverage }) => afterResult(before, result, coverage),
    (e: Error) => afterFailure(before, e),
  )

const maxPollGap = 6000 // in ms; a visible page polls more often

/**
 * Returns how certain the state at a time is, given all its recorded changes, oldest first. It is unknown before the
 * first one, and only last known if the next one has happened while the page was not polling.
 */
export function certaintyAt(changes: Change[], at: number): Certainty {
  const last = changes.findLastIndex((c) => c.at <= at)
  const next = changes.at(last + 1)
  const isInGap = !!next && at > next.after && next.at - next.after > maxPollGap
  return certaintyOf(last >= 0, !isInGap)
}

/** Marks a heading that may be outdated. */
export const qualify = (certainty: Certainty, text: string): string =>
  certainty === 'last known' ? `Last known: ${text}` : text
