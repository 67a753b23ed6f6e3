// Runs a chapter's network while the student watches.
import { useEffect, useMemo, useState } from 'preact/hooks'
import { useLatest } from '../hooks/common'
import type { Case } from '../model/work'
import { ChapterRun } from '../sim/chapterRun'
import { useChapter, useLesson } from './useChapter'

/** Returns how many virtual ms pass per real ms. */
export type Speed = (run: ChapterRun) => number

/** The state of time, as the frame shows it. */
export interface Clock {
  speed: number // 0 while time waits
  paused?: boolean
  toggle?: () => void
}

const longestFrame = 100 // in ms; after a longer frame, the simulation does not try to catch up

export const prefersStill = (): boolean => matchMedia('(prefers-reduced-motion: reduce)').matches

/** Returns a speed that is `slow` for `linger` virtual ms after each change of a tip, and otherwise skips ahead. */
export const slowAfterChanges =
  (slow: number, linger: number, fast = 40): Speed =>
  (run) =>
    run.quietFor() < linger ? slow : fast

/** Returns a speed at which the eye can follow ann's tip along a link, and that is `otherwise` at other times. */
export const slowInFlight =
  (otherwise: Speed): Speed =>
  (run) => {
    const { hops, now } = run.scene
    return hops(run.scene.node('ann').tip.id).some((h) => h.arrives > now) ? 0.15 : otherwise(run)
  }

/** Returns a speed at which the eye can follow votes along a link, and that is `otherwise` at other times. */
export const slowForVotes =
  (otherwise: Speed): Speed =>
  (run) =>
    run.votes.some((v) => v.arrives > run.scene.now) ? 0.2 : otherwise(run)

/** Calls `step` in every frame while `running` is true, with the ms since the previous frame. */
export function useFrames(running: boolean, step: (ms: number) => void): void {
  const latest = useLatest(step)
  useEffect(() => {
    if (!running) return
    let last = performance.now()
    let frame = requestAnimationFrame(function tick() {
      const now = performance.now()
      latest.current(Math.min(now - last, longestFrame))
      last = now
      frame = requestAnimationFrame(tick)
    })
    return () => cancelAnimationFrame(frame)
  }, [running, latest])
}

/** Advances a run with every frame until its step ends, and re-renders the component. */
export function useClock(run: ChapterRun, speed: Speed, startPaused = false): Clock {
  const [paused, setPaused] = useState(startPaused)
  const [, redraw] = useState(0)
  const { waiting } = run
  useEffect(() => void (waiting && setPaused(false)), [waiting, paused])
  useFrames(!waiting && !paused, (ms) => {
    run.advance(ms * speed(run))
    redraw((n) => n + 1)
  })
  return { speed: waiting ? 0 : speed(run), paused, toggle: () => setPaused(!paused) }
}

export type Run = ReturnType<typeof useRun>

/** Starts the chapter's run at the saved step. Its functions change the step, and save it. */
export function useRun({ speed, attempt = 1 }: { speed: Speed; attempt?: number }) {
  const { engine, workbook } = useLesson()
  const { chapter, student, save } = useChapter()
  const run = useMemo(
    () => new ChapterRun(engine, { chapter: chapter.name, student, attempt }, workbook.progress(chapter.name).step),
    [engine, workbook, chapter, student, attempt],
  )
  const clock = useClock(run, speed)
  const next = () => {
    if (!run.waiting || run.last) return
    run.begin()
    if (prefersStill()) run.finish()
    save({ step: run.step })
  }
  const goTo = (step: number) => {
    run.restart(step)
    save({ step: run.step })
  }
  const again = () => {
    run.restart(run.step - 1)
    next()
  }
  return { ...viewOf(run), clock, next, goTo, again }
}

/** The state of a run in one render. */
export type RunView = ReturnType<typeof viewOf>

function viewOf(run: ChapterRun) {
  const { scene, step, waiting, votes } = run
  return { scene, step, waiting, votes, tipBefore: run.tipBefore.bind(run), since: run.since.bind(run) }
}

/** Runs a case to the end of `step`. Once `go` is true, the next step follows; it has ended if `go` is true from the start. */
export function useCaseRun(variant: Case, step: number, go: boolean, speed: Speed) {
  const { engine } = useLesson()
  const { chapter } = useChapter()
  const [run] = useState(
    () => new ChapterRun(engine, { chapter: chapter.name, case: variant, seed: 0 }, go ? step + 1 : step),
  )
  if (go && run.step === step) {
    run.begin()
    if (prefersStill()) run.finish()
  }
  return { clock: useClock(run, speed), ...viewOf(run), ended: run.step > step && run.waiting }
}
