// A run of a scenario, as its report tells of it beside the recording (lab/report writes it).

export type Verdict = 'pass' | 'fail' | 'unknown' | 'open'

export interface Check {
  name: string // "rule: …", "fault: …" or "expect …"
  line?: number
  verdict: Verdict
  detail: string
  meaning: string
}

export interface Score {
  name: string
  behaviour?: string
  power_permille: number
  found: number
  blocks: number
  payments_undone: number // lost for good
  payments_ever_undone: number
  banned_by: number
}

export interface Side {
  nodes: string[]
  served: number
  refused: number
  median_answer_ms: number
  slowest_answer_ms: number
  confirmed: number
  undone: number // lost for good
  ever_undone: number
}

export interface Cut {
  cut: string
  from_ms: number
  to_ms: number
  sides: Side[]
  one_history_after_ms: number | null
  deepest_undone: number
}

export interface Event {
  at: number // ms since 1970
  until?: number
  text: string
}

export interface Run {
  title: string
  about: string
  version: string
  command: string
  save_as: string
  same: boolean
  scenario: string
  verdict: Verdict
  seed: number
  checks: Check[]
  nodes: Score[]
  cap: { cuts: Cut[] }
  zero: number // ms since 1970
  left_out: number // nodes that are not drawn
  blocks: number // on the best chain
  others: string // what nodes have in common that do not stand in `nodes`; '' if all do
  cuts: Event[]
  events: Event[]
  finders: number[] // the node that found each block, −1 if that is not known
  took: [block: number, node: number, at: number][] | null
}

/** How a payment came to the nodes. */
export interface Way {
  txid: string
  via: number // the node that took it first, −1 if that is not known
  took: [node: number, at: number][]
}
