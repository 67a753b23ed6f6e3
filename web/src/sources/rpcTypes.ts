// The parts of RPC results that the page uses, and that every source must therefore provide. docs/rpc.md describes their
// fields.
import type * as Go from './goTypes'

export type RiskCurve = Go.RpcRiskCurve
export type TxDepths = Go.RpcTxDepths
export type Stall = Go.StallCause
export type Traffic = Go.RpcTraffic
export type MiningInfo = Pick<Go.RpcMiningInfo, 'difficulty' | 'networkhashps'>
export type NodeDepth = Omit<Go.RpcOpinion, 'connected'>

export type Convergence = Omit<Go.RpcConvergenceInfo, 'id' | 'self' | 'peers'> & { self: NodeDepth; peers: NodeDepth[] }

export type Tx = Pick<
  Go.RpcTx,
  | 'txid'
  | 'size'
  | 'fee'
  | 'memo_text'
  | 'blocks'
  | 'blockhash'
  | 'blocktime'
  | 'confirmations'
  | 'node_names'
  | 'peer_names'
  | 'traced_names'
> & {
  vin: Pick<Go.RpcInput, 'coinbase' | 'txid' | 'vout' | 'value' | 'address' | 'label'>[]
  vout: (Pick<Go.RpcOutput, 'value' | 'n' | 'label' | 'ischange'> & { scriptPubKey: Pick<Go.RpcScript, 'address'> })[]
}

export type BlockDetails = Pick<Go.RpcFullBlock, 'hash' | 'height' | 'time'> &
  Partial<Omit<Go.RpcFullBlock, 'tx'>> & { finder?: string; tx: Tx[] }

export type Mempool = { [id: string]: Pick<Go.RpcPoolEntry, 'vsize' | 'fee' | 'time' | 'ancestorcount' | 'own'> }

export interface TimelineUpdate extends Go.RpcTimeline {
  nodes: (Go.RpcTimelineNode & { own?: boolean })[] // `own` defaults to true for the first node only
  finality?: FinalityChange[] // added by the sources that know several nodes
}

/** A node's new state of finality. */
export type FinalityChange = [at: number, node: number, status: Finality]

/** A block that validators have voted for. */
export type Ballot = Pick<Go.FinalityBallot, 'height' | 'hash' | 'voters'>

/** What one node knows about the votes. */
export interface Finality extends Pick<Go.FinalityStatus, 'validators' | 'stall' | 'too_few'> {
  quorum?: number // a report lacks it
  convicted?: (Omit<Go.FinalityConviction, 'votes'> & { votes: Omit<Go.FinalityVote, 'length'>[] })[]
  final: Ballot
  votes?: Ballot
  rival?: Ballot
}

export type Status = Pick<
  Go.RpcStatus,
  | 'network'
  | 'version'
  | 'height'
  | 'tip'
  | 'peers'
  | 'syncing'
  | 'network_active'
  | 'mempool'
  | 'reorgs'
  | 'warnings'
  | 'covered_warnings'
  | 'finality'
  | 'stall'
  | 'node_flags'
  | 'shared_height'
> & { mining: Pick<Go.RpcMiningStatus, 'on' | 'hashrate' | 'why'> }
