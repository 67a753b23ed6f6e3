// The attacks on the student's shop in chapter 6. Package lab/class/lesson documents the fields.
import { useEffect, useState } from 'preact/hooks'
import { useLatest } from '../../hooks/common'
import { stonesOf, type Branch } from '../../model/branches'
import type { SimRaceScore } from '../../sources/goTypes'
import { t } from '../../text/catalogue'
import { useLesson } from '../useChapter'
import { prefersStill } from '../useRun'

export const racesPerDepth = 100
const fillTime = 2000 // ms over which the races are spread

export const winsOf = (races: SimRaceScore[]): number => races.filter((r) => r.undone).length

/** Simulates the races at a depth, at most one per frame. After the last one, it passes the wins to `counted`. */
export function useRaces(depth: number | undefined, counted: (wins: number) => void): SimRaceScore[] {
  const { engine, workbook } = useLesson()
  const { student } = workbook.work
  const [ended, setEnded] = useState<{ depth?: number; races: SimRaceScore[] }>({ races: [] })
  const latest = useLatest(counted)
  useEffect(() => {
    if (!depth) return
    const races: SimRaceScore[] = []
    const began = performance.now()
    let frame = requestAnimationFrame(function tick() {
      const scheduled = (racesPerDepth * (performance.now() - began)) / fillTime
      const due = prefersStill() ? racesPerDepth : Math.min(scheduled, races.length + 1)
      while (races.length < due) races.push(engine.callJson('race', undefined, BigInt(student), depth, races.length))
      setEnded({ depth, races: [...races] })
      if (races.length < racesPerDepth) frame = requestAnimationFrame(tick)
      else latest.current(winsOf(races))
    })
    return () => cancelAnimationFrame(frame)
  }, [engine, student, depth, latest])
  return ended.depth === depth ? ended.races : []
}

/** Returns the two branches of a race, or undefined without a race. */
export function scoreBranches(score: SimRaceScore | undefined, index: number, narrow: boolean): Branch[] | undefined {
  if (!score) return undefined
  const { attacker, undone } = score
  const number = index + 1
  const verdict = undone
    ? t('race {number}: the attacker won', { number })
    : t('race {number}: the attacker gave up', { number })
  return [
    { stones: stonesOf(0, score.public, 'common', { 1: t('the payment') }), face: 'common', label: t('others') },
    {
      stones: stonesOf(1, attacker, undone ? 'rival' : 'lost', { 1: t('head start') }),
      face: undone ? 'rival' : undefined,
      label: narrow ? t('race {number}', { number }) : verdict,
    },
  ]
}
