// Source is the interface between the page and its data. It is implemented for a single node, a lab of real nodes, a
// recording and a simulated network. Components do not check which one they have: they show a control if the source has
// the optional member that the control needs.
import type * as Go from './goTypes'
import type { Status } from './rpcTypes'
import type { PaymentRelay, RunReport, Verdict } from './runReport'

export type RpcCall = [method: string, ...params: unknown[]]

export interface Source {
  /** Makes a batch of RPC calls. Each result is a value or an RpcError. Rejects if the source is unreachable. */
  call(calls: RpcCall[]): Promise<unknown[]>
  /** Makes one call, and also names the nodes behind its result. Only a lab has this member. */
  survey?(call: RpcCall): Promise<Survey>
  /**
   * Calls `onChange` after each change, and `onConnection` on connect and disconnect. Returns an unsubscribe function.
   */
  subscribe(onChange: () => void, onConnection: (connected: boolean) => void): () => void
  /** Returns the current time in ms since 1970. For a simulation, this is virtual time. */
  now(): number
  /** Reports whether the source implements an RPC method. If this member is absent, it implements all of them. */
  supports?(method: string): boolean
  /** True if gettimeline takes a limit on the number of payments, and then sums up the traffic. */
  limitsPayments?: boolean
  /** True if getdepths adds the present verdicts on request. */
  givesVerdicts?: boolean
  /** The depth at which a payment is confirmed, if a scenario sets it. */
  readonly confirmedDepth?: number
  /** Peer ID of the node that answers calls whose result differs between nodes. The store sets it. */
  viewpoint?: string
  /** The nodes, links and faults. The source replaces the object on every change. */
  network?: Network
  /** Access to single nodes, if they are real. Only these have wallets. */
  real?: RealNodes
  /** The verdicts and statistics of a finished run. Only reports have this member and the next. */
  run?: RunReport
  paymentRelays?: PaymentRelay[]

  /**
   * Applies an event in the syntax of scenario files, such as "cut ann | ben cat" or "ann pays ben 5 as P1". Rejects
   * with a message for the user if the event is invalid. If this member is absent, the network is read-only.
   */
  applyEvent?(event: string): Promise<void>
  /** Returns a name such as "P1" that no other payment has or will get. It is present together with `applyEvent`. */
  reservePaymentName?(): Promise<string>
  /** Controls virtual time. Only a simulation has this member. */
  time?: TimeControl
  /** Returns the messages that carried a block or payment between nodes, or an empty list if they are unknown. */
  hops?(id: string): Hop[]
  /** Returns when each node received a payment, in ms by peer ID. The map is empty if the times are unknown. */
  arrivals?(id: string): Map<string, number>
  /** Reports whether it is known that the node with a peer ID has not received a payment by a time. */
  lacksPayment?(peer: string, id: string, at: number): boolean
  /** Exports the run as a link or a file. */
  share?: Exports
  /** Edits and restarts the scenario. */
  editing?: ScenarioEditing
  /** Starts and marks exercises. */
  exercises?: ExerciseSource
}

/** The names of the lab's nodes that a result comes from, and of those that it should also come from. */
export interface Coverage {
  answered: string[]
  missing: string[]
}

export interface Survey extends Coverage {
  result: unknown // a value or an RpcError
}

export interface RealNodes {
  /** Calls the node with a peer ID. The result is a value, an RpcError, or undefined if the node does not respond. */
  call(peer: string, call: RpcCall): Promise<unknown>
  /** In a lab, the status of each node that has responded to the last update, by peer ID. */
  statuses?: Map<string, Status>
}

export interface ExerciseSource {
  /** Returns the running exercise, if any. */
  current(): RunningExercise | undefined
  /** Opens one of the lesson's extra exercises where the student has left it. */
  resume(name: string): Promise<void>
  /** Starts the next attempt at the running exercise. The student and the attempt's number determine its variant. */
  tryAgain(): Promise<void>
  /** Returns to the run that was shown before the first exercise. */
  leave(): Promise<void>
  /** Marks the student's actions and answer. The result includes the link to hand in. */
  mark(answer: Answer): Promise<MarkResult>
  /** Saves the running exercise's progress for the next reload. Call it after each change. */
  saveProgress(): void
}

export interface RunningExercise {
  exercise: Exercise
  student: string
  attempt: number
  progress: ExerciseProgress
  isExtra: boolean // whether it is saved with the lesson; otherwise it was opened from a link
}

/** What the student has entered in one attempt at an exercise, and its result. */
export interface ExerciseProgress {
  answer: Answer
  toolsUsed: number
  mark?: MarkResult
}

export type Exercise = Omit<Go.ExerciseExercise, 'asks'> & {
  asks?: ('depth' | 'node' | 'proof')[]
}

export type Answer = Go.ExerciseAnswer

export interface MarkResult extends Pick<Go.ExerciseResult, 'solved' | 'hint'> {
  checks: (Go.ExerciseCheck & { verdict: Verdict })[]
  solution: Solution
  link: string // contains the solution
}

/** A solution has the fields `solved` and `seal` only if the student has had it checked. */
export type Solution = Pick<Go.ExerciseSolution, 'scenario' | 'answer'> &
  Partial<Pick<Go.ExerciseSolution, 'acts' | 'solved' | 'seal'>> & { seed: number }

export interface ScenarioEditing {
  text(): string
  seed(): number
  /** Validates a scenario, like `cairn lab check`. */
  check(text: string): Promise<Diagnostics>
  /** Starts a scenario from the beginning, with `seed` unless it states one. If it is invalid, the previous run continues. */
  start(text: string, seed: number): Promise<void>
  /** Returns the built-in scenarios. */
  builtins(): Promise<{ name: string; title: string; text: string }[]>
}

export interface Diagnostics {
  errors: Diagnostic[]
  warnings: Diagnostic[]
  seed?: number // the seed that the scenario itself states
}

export interface Diagnostic {
  line: number
  text: string
}

export interface TimeControl {
  /** Virtual seconds per real second, or 0 while paused. */
  speed: number
  /** The speeds that the user can choose, in ascending order, excluding 0. */
  speeds: number[]
  setSpeed(speed: number): Promise<void>
  /** Stops the time, or lets it continue, without changing `speed`. */
  hold(held: boolean): Promise<void>
  /**
   * Rewinds to a time (ms since 1970) and discards everything after it. The store calls this when the user applies an
   * event while a past time is selected.
   */
  rewind(at: number): Promise<void>
  /** Called when another run begins, such as an edited scenario or an exercise. The store sets it. */
  onRestart?: () => void
}

/** A message from one node to another. */
export interface Hop {
  from: string // peer id
  to: string
  sent: number // in ms since 1970
  arrives: number
}

/** The ways to export a run. The share menu offers those that are present. */
export interface Exports {
  /** Returns a URL that reproduces the run in another browser, up to the time `at` or else to the present. */
  link?(at?: number): Promise<string>
  /** Returns a scenario file that reproduces the run. */
  scenario?(): Promise<File>
}

export interface Network {
  nodes: NetworkNode[]
  links: [number, number][] // configured links, as indexes into `nodes`
  connected?: [number, number][] // actual connections, with the smaller index first
  connections?: ConnectionLogs // their history
  faults: Faults
  /** The history of the faults, oldest first. It is needed to draw the links at a past time. */
  past?: FaultChange[]
  /** The Byzantine behaviours that a node's menu offers. */
  behaviours?: Behaviour[]
  /** A log of notable events, oldest first. A recent entry replaces the heading that the page derives itself. */
  told?: LogEntry[]
  /** The running scenario, if any. */
  scenario?: ScenarioState
  /** Display names for addresses that the nodes have no label for, such as those of the lab's wallets. */
  labels?: { [address: string]: string }
}

/** A change of a state that may have been polled. It has happened between `after` and `at`, in ms. */
export interface Change {
  after: number
  at: number
}

export type ConnectionChange = Change & { connected: boolean | undefined } // undefined if neither end has answered

/** The changes of each link, oldest first. See model/connectionLog.ts. */
export type ConnectionLogs = Map<string, ConnectionChange[]>

export type NetworkNode = Omit<Go.LabNetworkNode, 'power'> & {
  power?: number
  via?: string // for a guest, which the lab shows but cannot control, the name of its only peer
}
export type Faults = Go.LabState
export type LinkFault = Go.LabLinkState
export type FaultChange = Go.LabChange
export type Behaviour = Go.ScenarioMisbehaviour
export type LogEntry = Go.SummarySentence
export type ScenarioState = Omit<Go.LabProgress, 'claims' | 'ended'> & { claims: Expectation[]; ended?: boolean }
export type Expectation = Go.LabExpectation & { verdict: Verdict }

/** The codes of package rpc by which a node says that a block, payment or address does not exist. */
export const denialCodes = { notFound: -5, invalidParameter: -8 }

/** An error that a node returned for an RPC call. */
export class RpcError extends Error {
  constructor(
    message: string,
    readonly code: number,
  ) {
    super(message)
  }

  isDenial(): boolean {
    return Object.values(denialCodes).includes(this.code)
  }
}

/** Reports whether the result of a call is an error that says nothing about its subject. */
export const hasFailed = (result: unknown): result is RpcError => result instanceof RpcError && !result.isDenial()

/** The server rejected the session cookie, because it has restarted or the link with the token was never opened. */
export class SessionExpiredError extends Error {
  constructor() {
    super('The link of this page is no longer valid.')
  }
}

/** The server of the node or lab is unreachable, or has been silent for too long. */
export class NoAnswerError extends Error {
  constructor() {
    super('No answer has come.')
  }
}

/** As Source.survey, for any source. */
export const survey = async (source: Source, call: RpcCall): Promise<Survey> =>
  source.survey?.(call) ?? { result: (await source.call([call]))[0], answered: [], missing: [] }

export async function rpc<T>(source: Source, ...call: RpcCall): Promise<T> {
  const [answer] = await source.call([call])
  if (answer instanceof RpcError) throw answer
  return answer as T
}
