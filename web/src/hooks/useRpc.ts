// Asks the source for data that the timeline does not keep.
import { useEffect, useRef, useState } from 'preact/hooks'
import { afterFailure, inquire, nothingKnown, type Knowledge } from '../model/knowledge'
import type { Peer } from '../model/timeline'
import type { RpcCall } from '../sources/source'
import { useStore } from './common'

/** The outcome of the latest attempt, with the call and the timeline's number of outages at its beginning. */
interface Attempt<T> {
  key: string
  outages: number
  knowledge: Knowledge<T>
}

/**
 * Makes an RPC call, and returns what is known about its result. The call is repeated when its arguments or `refreshKey`
 * change, and when the source is back or has restarted. One that has failed, or lacks the part of a node that is not
 * silent, is repeated after each update of the timeline. Only one call is open at a time.
 */
export function useRpc<T>(refreshKey: number | string, ...call: RpcCall): Knowledge<T> {
  const { source, timeline } = useStore()
  const [attempt, setAttempt] = useState<Attempt<T>>()
  const request = useRef({ asked: '', updates: 0, open: false })
  const key = JSON.stringify(call)
  const latest = attempt?.key === key ? attempt.knowledge : nothingKnown
  const { outages, updates } = timeline
  useEffect(() => {
    const wanted = [key, refreshKey, outages, timeline.loadedAt, source.viewpoint].join()
    const canAnswerNow = (p: Peer) => latest.missing.includes(p.name) && timeline.stateAt(p, timeline.now()).known
    const isRetryDue = (latest.failure || timeline.nodes().some(canAnswerNow)) && request.current.updates !== updates
    if (request.current.open || timeline.lost || (request.current.asked === wanted && !isRetryDue)) return
    request.current = { asked: wanted, updates, open: true }
    void inquire(source, call, latest).then((knowledge) => {
      request.current.open = false
      setAttempt({ key, outages, knowledge })
    })
  })
  return timeline.lost || attempt?.outages !== outages ? afterFailure(latest, timeline.failure) : latest
}
