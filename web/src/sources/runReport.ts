// The results of a scenario run, as package lab/report embeds them in a report.
import type * as Go from './goTypes'

export type Verdict = 'pass' | 'fail' | 'unknown' | 'open'

export interface Check extends Go.JudgeCheck {
  verdict: Verdict
}

export type Partition = Go.JudgePartition
export type PartitionSide = Go.JudgeSide
export type Wait = Go.JudgeWait

/** A node's record about finality. Package lab/history documents the fields. */
export interface FinalityChange {
  at: number
  node: number
  kind: 'final' | 'stall' | 'conflict' | 'convicted'
  hash?: string
  height?: number
  who?: string
  why?: string
}

export interface RunEvent {
  at: number // in ms since 1970
  until?: number
  text: string
}

export interface RunReport extends Go.JudgeReport {
  title: string
  about: string
  version: string
  command: string
  save_as: string
  same: boolean
  scenario: string
  verdict: Verdict
  checks: Check[]
  zero: number // the scenario's time 0, in ms since 1970
  left_out: number // number of nodes that the recording omits
  blocks: number // number of blocks on the best chain
  others: string // a sentence about the nodes that `nodes` omits, or ''
  cuts: RunEvent[]
  events: RunEvent[]
  finders: number[] // for each block, the index of its miner, or -1 if unknown
  works?: number[] // for each block, the expected number of hashes that it took
  invalid?: { [block: string]: string } // for each invalid block, the rule that it breaks
  took: [block: number, node: number, at: number][] | null
  validators?: string[]
  finality?: FinalityChange[] // each node's changes are in the order of time
}

/**
 * Returns the earliest time at which a message can have left for a node. A run records only when its block or payment
 * was made and when it arrived; if a cut ended in between, the message waited for that.
 */
export const departure = ({ cuts }: Pick<RunReport, 'cuts'>, made: number, arrived: number): number =>
  Math.max(made, ...cuts.flatMap(({ until = Infinity }) => (until <= arrived ? until : [])))

/** When each node received a payment. */
export interface PaymentRelay {
  txid: string
  via: number // index of the node that the payment was submitted to, or -1 if unknown
  took: [node: number, at: number][]
}
