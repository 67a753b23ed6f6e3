// The part of a chapter in which the student changes one setting, and runs it twenty times with no luck arranged.
import type { ComponentChildren } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import type { Case } from '../../model/work'
import { t } from '../../text/catalogue'
import { Frame, type HeadlineProps } from '../Frame'
import { Action, Onward } from '../parts'
import { useChapter } from '../useChapter'
import { tallyRuns, useExperiments, winsOf } from './useExperiments'

export type DialState = ReturnType<typeof useDial>

/** `keyOf` names a setting in the saved wins. */
export function useDial(first: Case, keyOf: (setting: Case) => number) {
  const { work, save, student } = useChapter()
  const dial = work.dial ?? { setting: first, presses: 0, shown: false, wins: {} }
  const { setting, presses, shown, wins } = dial
  const scores = useExperiments(setting, tallyRuns, shown ? student * 2 ** 16 + presses * tallyRuns : undefined)
  const ended = scores.length === tallyRuns
  useLayoutEffect(() => {
    const key = keyOf(setting)
    if (ended && wins[key] !== winsOf(scores)) save({ dial: { ...dial, wins: { ...wins, [key]: winsOf(scores) } } })
  })
  return {
    setting,
    scores,
    wins,
    tried: Object.keys(wins).map(Number),
    running: shown && !ended,
    turn: (change: Case) => save({ dial: { ...dial, setting: { ...setting, ...change }, shown: false } }),
    run: () => save({ dial: { ...dial, presses: presses + 1, shown: true } }),
  }
}

interface Props extends HeadlineProps {
  dial: DialState
  found: boolean // whether the student has tried the settings that show the conclusion
  stage: ComponentChildren
  children: ComponentChildren
}

export function DialFrame({ dial: { running, tried, run, scores }, found, stage, children, ...said }: Props) {
  const settled = found && scores.length > 0
  return (
    <Frame
      {...said}
      clock={{ speed: running ? Infinity : 0 }}
      stage={<div class="case">{stage}</div>}
      actions={
        <>
          <Action plain={settled} ready={!running} onClick={run}>
            {t('Run 20 times')}
          </Action>
          <Onward to="closing" plain={!settled} ready={tried.length > 0 && !running} />
        </>
      }
    >
      {children}
    </Frame>
  )
}

interface SettingsProps {
  legend: string
  values: number[]
  value: number
  label: (value: number) => string
  choose: (value: number) => void
  counts: { [value: number]: number } // the marked runs in the latest tally of each value
}

/** The values of a dial. They are also the axis of a chart of the tallies so far. */
export function Settings({ legend, values, value, label, choose, counts }: SettingsProps) {
  return (
    <fieldset class="settings">
      <legend>{legend}</legend>
      {values.map((v) => (
        <label key={v}>
          <input type="radio" name="setting" aria-label={label(v)} checked={v === value} onChange={() => choose(v)} />
          <span class="column">
            {v in counts && (
              <>
                <small>{t('{count} of 20', { count: counts[v] })}</small>
                <i style={{ height: `calc((100% - 1.4rem) * ${counts[v] / tallyRuns})` }} />
              </>
            )}
          </span>
          <b>{label(v)}</b>
        </label>
      ))}
    </fieldset>
  )
}
