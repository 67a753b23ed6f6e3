// The dial and the closing question of chapter 3: cuts in other places.
import { useMemo } from 'preact/hooks'
import { NetworkDiagram } from '../../components/NetworkDiagram'
import { useNarrow } from '../../hooks/common'
import { beliefsOf, type Belief } from '../../model/beliefs'
import { lessonLayout } from '../../model/layout'
import { ChapterRun } from '../../sim/chapterRun'
import type { LessonScore } from '../../sources/goTypes'
import { t, tn } from '../../text/catalogue'
import { Conclusion } from '../parts'
import { useLesson } from '../useChapter'
import { ClosingFrame, useClosingRuns } from './Closing'
import { DialFrame, Settings, useDial } from './Dial'
import { Shares, Tally } from './Tally'
import { tallyRuns, winsOf } from './useExperiments'

const nodes = 12
const cuts = [2, 4, 6, 8, 10] // numbers of nodes on the left
const rule = t('The cut heals after about 7 blocks, when one side is ahead. No luck is arranged.')

const survivors = (scores: LessonScore[]) =>
  tn(
    'The left branch survived in {left} of {n} run, and the right one in {right}.',
    'The left branch survived in {left} of {n} runs, and the right one in {right}.',
    scores.length,
    {
      left: winsOf(scores),
      right: scores.length - winsOf(scores),
    },
  )

const CutTally = ({ scores }: { scores: LessonScore[] }) => (
  <Tally scores={scores} legend={[t('left'), t('right'), t('the right survived')]} marked={(s) => !s.won} />
)

export function SplitDial() {
  const dial = useDial({ left: 4 }, (s) => s.left!)
  const { setting, scores, wins, tried, turn } = dial
  const choose = (left: number) => turn({ left })
  const found = tried.length > 1
  return (
    <DialFrame
      {...{ dial, found }}
      headline={scores.length ? survivors(scores) : t('Choose where to cut. Which side will win?')}
      detail={rule}
      mood="two"
      stage={
        <>
          <CutNetwork left={setting.left!} choose={choose} />
          <CutTally scores={scores} />
        </>
      }
    >
      <Settings
        legend={t('How often the right side survived')}
        values={cuts}
        value={setting.left!}
        label={(left) => `${left} | ${nodes - left}`}
        choose={choose}
        counts={Object.fromEntries(tried.map((left) => [left, tallyRuns - wins[left]]))}
      />
      {found ? (
        <Conclusion
          text={t(
            'The side with more miners usually finds more blocks. But in every run, the branch with more blocks survives.',
          )}
        />
      ) : (
        <p>{tried.length ? t('Now cut somewhere else.') : t('All nodes mine equally fast. Run your cut 20 times.')}</p>
      )}
    </DialFrame>
  )
}

export function SplitClosing() {
  const { variant, scores, ended, tallied } = useClosingRuns()
  const [left, share] = [variant.left!, variant.share!]
  return (
    <ClosingFrame
      brief={t('The left side has {left} of the 12 nodes, and does {share} % of the mining.', { left, share })}
      hint={rule}
      seen={ended && survivors(scores)}
      why={t('The share of the mining decides how often a side wins. Its number of nodes does not matter.')}
      stage={
        <div class="case">
          <CutNetwork left={left} />
          <Shares share={100 - share} names={[t('left'), t('right')]} />
          {tallied && <CutTally scores={scores} />}
        </div>
      }
    />
  )
}

/** Draws the network at the start of a cut. With `choose`, it also draws the other places to cut. */
function CutNetwork({ left, choose }: { left: number; choose?: (left: number) => void }) {
  const { engine } = useLesson()
  const beliefs = useMemo(() => {
    const run = new ChapterRun(engine, { chapter: 'split', case: { left }, seed: 0 }, 0)
    run.begin()
    const cut = beliefsOf(run.scene)
    const faceOf = (i: number) => (cut.sides[0].includes(i) ? 'common' : 'rival')
    return {
      ...cut,
      lead: undefined,
      nodes: cut.nodes.map(({ name }, i): Belief => ({ name, face: faceOf(i), turned: false })),
    }
  }, [engine, left])
  const layout = lessonLayout(
    beliefs.nodes.map((n) => n.name),
    useNarrow(),
  )
  const xs = layout.places.map((p) => p.x).sort((a, b) => a - b)
  return (
    <div class="lesson-network">
      <NetworkDiagram beliefs={beliefs} layout={layout}>
        {(choose ? cuts : [left]).map((n) => {
          const line = `M${(xs[n - 1] + xs[n]) / 2} 8V${layout.height - 8}`
          return (
            <g key={n} class={`scissors ${n === left ? 'chosen' : ''}`} onClick={choose && (() => choose(n))}>
              <path d={line} />
              {choose && <path class="reach" d={line} />}
            </g>
          )
        })}
      </NetworkDiagram>
    </div>
  )
}
