// The interface between the page and what it shows. A single node (node.ts), a lab of real nodes (lab.ts), a
// recording (recording.ts) and a simulated network (sim.ts) implement Source. The page never asks which one it
// has: a control is shown if the optional member that it needs is there.

import type { Run, Way } from './run'

export type Call = [method: string, ...params: unknown[]]

export interface Source {
  /** Makes several RPC calls at once. Each answer is a value or a Refusal. It fails if nothing answers. */
  ask(calls: Call[]): Promise<unknown[]>
  /** Calls wake after each change, and state when the connection is made or lost. The result ends it. */
  listen(wake: () => void, state: (connected: boolean) => void): () => void
  /** The current time in ms since 1970; in a simulation, the virtual one. A timeline says how far its clock is ahead of this. */
  now(): number
  /** Whether a method is answered. Without `can`, all are. */
  can?(method: string): boolean
  /** The peer id of the node whose view is shown, for calls that one node must answer. The page sets it. */
  from?: string
  /** The nodes, their links and what goes wrong. The source replaces the object whenever it changes. */
  network?: Network
  /** A judged run, and how its payments reached the nodes. Only recordings have them. */
  run?: Run
  ways?: Way[]

  /**
   * Makes an event happen now, in the words of scenario files: "cut ann | ben cat", "heal ann | ben",
   * "turn eve selfish", "ann pays ben 5 as P1", "ann pays eve 5 as P2 with the coin of P1 via cat". It fails with
   * the reason in the words of the node or parser that refuses it; the page shows them where the user clicked.
   * Without `act` the network is read-only.
   */
  act?(event: string): Promise<void>
  /** Control of the source's own time. Only a simulation has it; looking at the past needs none. */
  time?: TimeControl
  /**
   * How a block or payment reached the nodes, one trip for each message or, where messages are not recorded, for
   * each node that received it. The page replays them in slow motion, and draws those that are under way. An empty
   * list means that nothing is known.
   */
  trips?(id: string): Trip[]
  /** When each node received or made a payment, in ms, by node. An empty map means that nothing is known. */
  arrivals?(id: string): Map<string, number>
  /** What can be taken out of the page. */
  share?: Share
  /** The scenario, where it can be changed and started again. */
  edit?: Edit
  /** Exercises that the source can start and mark. */
  exercises?: Exercises
}

export interface Exercises {
  /** The exercise under way. */
  current(): { exercise: Exercise; student: string; attempt: number } | undefined
  list(): Promise<Exercise[]>
  /** Starts an exercise. Each attempt is another instance. */
  start(name: string, student: string, attempt: number): Promise<void>
  /** Returns to the network that was shown before the exercises. */
  leave(): Promise<void>
  /** Marks what the student has done and answered. The link contains it, for the teacher. */
  mark(answer: Answer): Promise<Mark>
}

/** lab/exercise/exercise.go says what each field means. */
export interface Exercise {
  name: string
  title: string
  task: string
  hint: string
  lesson: string
  asks: ('depth' | 'node' | 'proof')[] | null
  tools: { name: string; events: string[] }[] | null
  start: number
}

export interface Answer {
  bet?: number
  depth?: number
  node?: string
  proof?: string
}

export interface Mark {
  solved: boolean
  checks: { text: string; verdict: 'open' | 'pass' | 'fail' | 'unknown'; detail: string; claim: boolean }[]
  link: string
}

export interface Edit {
  text(): string
  seed(): number
  /** What `cairn lab check` says about a text. */
  check(text: string): Promise<{ errors: Problem[]; warnings: Problem[] }>
  /** Starts a scenario from its beginning. A mistake in it leaves the old run. */
  start(text: string, seed: number): Promise<void>
  /** The scenarios that come with the program. */
  builtins(): Promise<{ name: string; title: string; text: string }[]>
}

export interface Problem {
  line: number
  text: string
}

export interface TimeControl {
  /** Virtual seconds in a second; 0 while it is paused. */
  speed: number
  /** The speeds offered, in ascending order, without 0. */
  speeds: number[]
  run(speed: number): Promise<void>
  /**
   * Returns to a moment (ms since 1970) and forgets everything after it. The next timeline is whole. The page calls
   * it before an event that the user makes happen while looking at the past: from there on, history is different.
   */
  back(at: number): Promise<void>
}

/** A message from one node to another. */
export interface Trip {
  from: string // peer id
  to: string
  sent: number // ms since 1970
  arrives: number
}

/** Every member returns a file, which the page offers as a download. */
export interface Share {
  /** An address that shows the same in another browser. Without it, the page offers no link. */
  link?(): Promise<string>
  /** A scenario file that repeats what happened. */
  scenario?(): Promise<File>
  /** A report with the recording, which opens without a server. */
  recording?(): Promise<File>
}

export interface Network {
  nodes: NetworkNode[]
  links: [number, number][] // that there should be, as indexes in nodes
  connected?: [number, number][] // that there are, the smaller index first
  faults: Faults
  /** Every change of the faults, oldest first. With it the page draws the links of any moment. */
  past?: Change[]
  /** The ways in which a node can be Byzantine, for its menu. Without it the menu has none. */
  behaviours?: Behaviour[]
  /** What happened, in sentences, newest last. The page shows the newest; without any it derives one itself. */
  told?: Told[]
  /** The scenario under way. */
  scenario?: Plot
  /** Names of addresses that the nodes do not know, such as those that the lab pays from. */
  labels?: { [address: string]: string }
}

export interface NetworkNode {
  name: string
  peer: string
  power?: number // share of the hash rate, relative to the other nodes
}

export interface Faults {
  links: LinkFault[] // one direction each
  down: string[] // names of nodes that do not run
  paused: string[]
  skew_ms: { [node: string]: number } // how far wrong clocks are ahead
  behaviours: { [node: string]: string } // of Byzantine nodes, with the victim: "censoring ann"
}

export interface LinkFault {
  from: string
  to: string
  cut: boolean
  slow_ms: number
  lost_percent: number
}

export interface Change {
  at: number // ms since 1970
  text: string // the event, in the words of scenario files
  faults: Faults // in force from then on
}

/** One row of lab/scenario's table of Byzantine behaviours. */
export interface Behaviour {
  name: string // "selfish"
  victim: boolean // `turn eve censoring ann` names a second node
  strategy?: boolean // `turn eve following …` contains a mining strategy
  does: string // completes "a node that …"
  needs: string // completes "it needs …": the opportunity without which it acts like an honest node
}

export interface Told {
  at: number // ms since 1970
  text: string // one sentence
  nodes: string[] // names of the nodes it speaks of
}

export interface Plot {
  title: string
  zero: number // ms since 1970 of the scenario's time 0
  until: number // ms since 1970 of its end
  next?: { at: number; text: string } // the next event
  claims: Claim[]
  ended?: boolean // the nodes have stopped, and the claims are being judged
  report?: string // the file of the run's report
}

export interface Claim {
  text: string // "all agree"
  when: string // "within 40s of the heal"; may be empty
  verdict: 'open' | 'pass' | 'fail' | 'unknown'
  detail?: string // what was found
}

/** An answer that says no, in the words of the node. */
export class Refusal extends Error {
  constructor(
    message: string,
    readonly code: number,
  ) {
    super(message)
  }
}

/** The session is over: the node started again, or the link was never opened. */
export class Locked extends Error {}

export async function ask<T>(source: Source, ...call: Call): Promise<T> {
  const [answer] = await source.ask([call])
  if (answer instanceof Refusal) throw answer
  return answer as T
}
