// The results of a scenario run, as package lab/report embeds them in a report.
import type * as Go from './goTypes'

export type Verdict = 'pass' | 'fail' | 'unknown' | 'open'

export interface Check extends Go.JudgeCheck {
  verdict: Verdict
}

export type Partition = Go.JudgePartition

/** Package lab/report documents the fields. Times are in ms since 1970. */
export interface RunReport extends Go.ReportRun {
  verdict: Verdict
  checks: Check[]
  took?: [block: number, node: number, at: number][]
  finality?: (Go.ReportFinalityChange & { kind: 'final' | 'stall' | 'conflict' | 'convicted' })[] // in time order per node
}

/**
 * Returns the earliest time at which a message can have left for a node. A run records only when its block or payment
 * was made and when it arrived; if a cut ended in between, the message waited for that.
 */
export const departure = ({ cuts }: Pick<RunReport, 'cuts'>, made: number, arrived: number): number =>
  Math.max(made, ...cuts.flatMap(({ until = Infinity }) => (until <= arrived ? until : [])))

/** When each node received a payment. `via` is -1 if the node that it was submitted to is unknown. */
export type PaymentRelay = Pick<Go.ReportPayment, 'txid' | 'via' | 'took'>
