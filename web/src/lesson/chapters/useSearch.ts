// The student's search for a nonce in chapter 1. Package lab/class/handmine documents the fields.
import { useLayoutEffect, useMemo, useState } from 'preact/hooks'
import type { ChainBlock, Moment } from '../../model/moment'
import type { HandmineSearchState, LessonSearch, LessonSearches } from '../../sources/goTypes'
import { useChapter, useLesson } from '../useChapter'
import { prefersStill, useFrames, type Clock } from '../useRun'
import { firstAmount } from './mining'

type Data = LessonSearch & LessonSearches // the current search, and the one that has ended

const spreadTime = 1000 // virtual ms after which all nodes have the block
const slowMotion = 0.12

/** Returns the state of the search. It shows a try per ms, and then the block's way through the network. */
export function useSearch() {
  const { work, save } = useChapter<Data>()
  const data = { amount: firstAmount, tries: 0, ...work.data, ...work.data?.found } // a found block is never given up
  const { amount } = data
  const [unseen, setUnseen] = useState(0) // saved tries that are not shown yet
  const [since, setSince] = useState(spreadTime)
  const [paused, setPaused] = useState(false)
  const state = useSearchState(amount, data.tries - Math.ceil(unseen), Math.floor(since))
  const { counts: found, nonce: tries } = state.block
  const spreading = found && state.have.length < state.names.length
  useFrames(unseen > 0, (ms) => setUnseen(Math.max(0, unseen - ms)))
  useFrames(spreading && !paused, (ms) => setSince(since + ms * slowMotion))
  useLayoutEffect(() => {
    if (!found || (data.tries === tries && data.found?.amount === amount)) return
    setUnseen(0)
    save({ data: { amount, tries, found: { amount, tries } }, done: true })
  }, [found, amount, tries, data.tries, data.found, save])
  const attempt = (count: number) => {
    const more = Math.max(count, Math.ceil(unseen))
    setUnseen(more === 1 || prefersStill() ? 0 : more)
    setSince(prefersStill() ? spreadTime : 0)
    save({ data: { ...data, tries: tries + more } })
  }
  const restart = (next: number) => {
    setUnseen(0)
    setPaused(false)
    save({ data: { ...data, amount: next, tries: 0 } })
  }
  const clock: Clock = { speed: spreading ? slowMotion : 0, paused, toggle: () => setPaused(!paused) }
  return { state, amount, since, clock, attempt, restart }
}

/** Asks the simulator for a state. It keeps the hashes of earlier tries, so that a frame needs only the new ones. */
function useSearchState(amount: number, tries: number, since: number): HandmineSearchState {
  const { engine, workbook } = useLesson()
  const seed = workbook.work.student
  const search = useMemo(() => {
    let hashes: string[] = []
    return (tries: number, since: number) => {
      const state = engine.callJson<HandmineSearchState>(
        'mine',
        JSON.stringify({ seed, amount, tries, since, known: hashes.length }),
      )
      if (hashes.length !== state.block.nonce) hashes = hashes.concat(state.hashes).slice(0, state.block.nonce)
      return { ...state, hashes }
    }
  }, [engine, seed, amount])
  return useMemo(() => search(tries, since), [search, tries, since])
}

/** Returns what the nodes know at a time, in ms since the student found the block. */
export function momentOf({ block, names, links, have, trips }: HandmineSearchState, now: number): Moment {
  const parent: ChainBlock = { id: block.prev, height: block.height - 1 }
  const own: ChainBlock = { id: block.hash, height: block.height, parent }
  const arrival = (name: string) => (name === 'you' ? 0 : (trips.find((t) => t.to === name)?.arrives ?? now))
  return {
    now,
    blocks: [parent, own],
    nodes: names.map((name) =>
      have.includes(name)
        ? { name, tip: own, moves: [{ at: arrival(name), tip: own }] }
        : { name, tip: parent, moves: [] },
    ),
    links: links.map((ends) => ({ ends, state: 'whole' })),
    hops: (id) => (id === own.id ? trips : []),
    blocksWith: () => [],
  }
}
