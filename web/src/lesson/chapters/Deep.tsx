// Chapter 6: the student runs a hundred attacks at each depth, and looks for the smallest depth that is safe.
import { useState } from 'preact/hooks'
import { Tree } from '../../components/Tree'
import { useNarrow } from '../../hooks/common'
import type { LessonDepths, LessonShop, SimRaceScore } from '../../sources/goTypes'
import { t, tn } from '../../text/catalogue'
import { formatRisk } from '../../text/format'
import { Frame } from '../Frame'
import { Action, Bet, Learnt, Onward, Outcome, Rows, Sentence, type Row } from '../parts'
import { useChapter, useFinish } from '../useChapter'
import { RaceGrid } from './RaceGrid'
import { RiskChart } from './RiskChart'
import { racesPerDepth, scoreBranches, useRaces, winsOf } from './shop'
import './deep.css'

/** The last of the tried depths is on the screen. */
interface Data extends LessonDepths {
  wins: { [depth: number]: number }
}

const blockInterval = 15 // in seconds

export function Deep() {
  const { work, save, student, simulator } = useChapter<Data>()
  const { tried, wins, answer } = work.data ?? { tried: [], wins: {} }
  const [shop] = useState(() => simulator.call<LessonShop>('shop', undefined, BigInt(student)))
  const depth = work.step ? tried.at(-1) : undefined
  const races = useRaces(depth, (won) => save({ data: { tried, answer, wins: { ...wins, [depth!]: won } } }))
  const running = depth !== undefined && races.length < racesPerDepth
  const [pick, setPick] = useState<number>()
  const picked =
    pick ??
    Math.max(
      0,
      races.findIndex((r) => r.undone),
    )
  const tryDepth = (next: number) => {
    if (running) return
    setPick(undefined)
    save({ step: 1, data: { wins, answer, tried: [...tried.filter((d) => d !== next), next] } })
  }
  const solved = answer === shop.safe && work.step > 0
  useFinish(solved)
  const branches = scoreBranches(races[picked], picked, useNarrow())
  const counts = depth ? { ...wins, [depth]: winsOf(races) } : {}
  return (
    <Frame
      {...narrate(shop, races, depth, answer)}
      clock={{ speed: running ? Infinity : 0 }}
      back={depth ? () => save({ step: 0 }) : undefined}
      stage={
        <div class="shop">
          <RaceGrid races={races} picked={picked} pick={setPick} />
          <RiskChart shop={shop} wins={counts} depth={depth} tryDepth={depth ? tryDepth : undefined} />
        </div>
      }
      tree={
        branches ? <Tree branches={branches} /> : <p class="soft">{t('The blocks of one race will appear here.')}</p>
      }
      actions={
        solved ? (
          <Onward to="closing" />
        ) : (
          <Choices
            {...{ shop, depth, answer, running, tryDepth }}
            give={() => save({ data: { tried, wins, answer: depth } })}
          />
        )
      }
    >
      {!solved && <Sentence />}
      {depth ? <Outcome wording={(bet) => blocks(bet + 1)} result={solved ? blocks(answer) : undefined} /> : <Bet />}
      {solved ? <Result /> : depth && <Rows rows={riskRows(shop, tried)} />}
    </Frame>
  )
}

const blocks = (n: number) => tn('{n} block', '{n} blocks', n)

function narrate({ share, safe, risks }: LessonShop, races: SimRaceScore[], depth?: number, answer?: number) {
  const attacker = t('The attacker does {share} % of the mining, and has a head start of one block.', { share })
  if (!depth)
    return { headline: t('An attacker pays you 100 times, and tries to undo each payment.'), detail: attacker }
  const risk = formatRisk(risks[depth - 1])
  const mood = depth < safe ? ('two' as const) : ('calm' as const)
  const won = winsOf(races)
  if (answer !== depth) {
    const misleading = races.length === racesPerDepth && (depth < safe ? won <= 1 : won > 1)
    const verdict = misleading
      ? t('That was chance: in the long run, the risk is {risk}.', { risk })
      : t('In the long run, the risk is {risk}.', { risk })
    return {
      mood,
      headline: tn(
        'At depth {depth}, {n} of {races} payments was undone.',
        'At depth {depth}, {n} of {races} payments were undone.',
        won,
        { depth, races: races.length },
      ),
      detail: `${verdict} ${attacker}`,
    }
  }
  if (depth < safe)
    return {
      mood,
      headline: t('Depth {depth} is too early: the risk is {risk}.', { depth, risk }),
      detail: t('What counts is the risk in the long run, which must be at most 1 %.'),
    }
  return {
    headline:
      depth > safe
        ? t('Depth {depth} is safe, but your customers wait longer than they need to.', { depth })
        : t('Depth {depth} is the first with a risk of at most 1 %.', { depth }),
    detail: tn(
      'The risk is {risk}, and each customer waits about {n} second.',
      'The risk is {risk}, and each customer waits about {n} seconds.',
      depth * blockInterval,
      { risk },
    ),
  }
}

interface ChoicesProps {
  shop: LessonShop
  depth?: number
  answer?: number
  running: boolean
  tryDepth: (depth: number) => void
  give: () => void // makes the current depth the answer
}

/**
 * Offers to try the depth of the bet. Afterwards, it offers to answer with the depth on the screen, or to try a neighbouring
 * one. Which button is filled does not depend on the right answer.
 */
function Choices({ shop: { risks, safe }, depth, answer, running, tryDepth, give }: ChoicesProps) {
  const { bet } = useChapter().work
  const refused = depth === answer
  const deeper = depth && depth < risks.length && !(refused && depth > safe)
  const next = !depth ? (bet ?? 0) + 1 : deeper ? depth + 1 : depth - 1
  return (
    <>
      <Action plain={!!depth && !refused} ready={bet !== undefined && !running} onClick={() => tryDepth(next)}>
        {bet === undefined ? t('Run 100 races') : t('Try {depth} deep', { depth: next })}
      </Action>
      {depth && !refused && (
        <Action ready={!running} onClick={give}>
          {t('Answer {depth}', { depth })}
        </Action>
      )}
    </>
  )
}

function riskRows({ risks, safe }: LessonShop, tried: number[]): Row[] {
  const latest = tried.slice(-4).sort((a, b) => a - b)
  return latest.map((depth) => [
    <>
      {t('{depth} deep', { depth })} <span class="soft">{t('in {seconds} s', { seconds: depth * blockInterval })}</span>
    </>,
    <>
      {t('risk {risk}', { risk: formatRisk(risks[depth - 1]) })}{' '}
      {depth < safe ? <b class="bad">{t('too high')}</b> : <b class="good">{t('safe')}</b>}
    </>,
  ])
}

function Result() {
  return (
    <>
      <Learnt />
      <p class="lesson-note">
        {t('An attacker who mines further ahead, and picks the moment to pay, wins more often.')}
      </p>
    </>
  )
}
