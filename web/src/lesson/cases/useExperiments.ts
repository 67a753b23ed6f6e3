// Runs a case several times, in slices that keep the page responsive.
import { useEffect, useState } from 'preact/hooks'
import type { Case } from '../../model/work'
import type { LessonScore } from '../../sources/goTypes'
import { useChapter, useLesson } from '../useChapter'
import { prefersStill } from '../useRun'

export const tallyRuns = 20
const pace = 90 // shortest time between two results, in ms
const slice = 30 // ms for which the simulator may block the page

export const winsOf = (scores: LessonScore[]): number => scores.filter((s) => s.won).length

/** Returns the scores of the runs that have ended. Their seeds count from `seed`; without it, nothing runs. */
export function useExperiments(variant: Case, runs: number, seed?: number): LessonScore[] {
  const { engine } = useLesson()
  const request = JSON.stringify({ chapter: useChapter().chapter.name, case: variant, seed })
  const [ended, setEnded] = useState<{ request?: string; scores: LessonScore[]; error?: unknown }>({ scores: [] })
  useEffect(() => {
    if (seed === undefined) return
    const scores: LessonScore[] = []
    const began = performance.now()
    let running = false
    const advance = () => {
      if (!running)
        engine.callJson('beginExperiment', JSON.stringify({ ...JSON.parse(request), seed: seed + scores.length }))
      const score = engine.callJson<LessonScore | null>('advanceExperiment')
      running = !score
      if (score) scores.push(score)
    }
    let timer = setTimeout(function work() {
      const [now, known] = [performance.now(), scores.length]
      const due = prefersStill() ? runs : Math.min(runs, (now - began) / pace)
      try {
        while (scores.length < due && performance.now() < now + slice) advance()
      } catch (error) {
        return setEnded({ request, scores, error })
      }
      if (scores.length > known) setEnded({ request, scores: [...scores] })
      if (scores.length < runs) timer = setTimeout(work)
    })
    return () => clearTimeout(timer)
  }, [engine, request, runs, seed])
  if (ended.error) throw ended.error // for the chapter's error screen
  return ended.request === request ? ended.scores : []
}
