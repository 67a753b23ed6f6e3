// Chapter 2: the student changes an old payment, and mines the broken blocks again while the others mine on.
import { Tree } from '../../components/Tree'
import { stonesOf, type Branch, type Stone } from '../../model/branches'
import type { HandmineForgeryState } from '../../sources/goTypes'
import { formatNumber, t, tn } from '../../text/catalogue'
import { Frame } from '../Frame'
import { Action, Bet, Learnt, Onward, Outcome, Rows, Sentence, type Row } from '../parts'
import { useChapter, useFinish } from '../useChapter'
import { Copies } from './Copies'
import { AfterMining, firstAmount } from './mining'
import { useForgery } from './useForgery'
import './mining.css'

type Forgery = ReturnType<typeof useForgery>

export const Forge = () => (
  <AfterMining>
    <Forging />
  </AfterMining>
)

function Forging() {
  const { work, save } = useChapter()
  const forgery = useForgery()
  const { state, amount, changed, broken, mining, change } = forgery
  const over = changed && (work.step > 0 || !broken) // step 1 means that the student has given up
  useFinish(over)
  const result = behind(forgery) > 0 ? t('you did not catch up') : t('you caught up, by very rare luck')
  const wording = (choice: number) => (choice === 0 ? t('I will catch up') : t('I will not catch up'))
  return (
    <Frame
      {...narrate(forgery, over)}
      clock={{ speed: mining ? Infinity : 0 }}
      back={changed ? () => change(firstAmount) : undefined}
      stage={<Copies state={state} amount={amount} change={work.bet === undefined ? undefined : change} />}
      tree={<Tree branches={branchesOf(forgery)} />}
      actions={over ? <Onward to="dial" /> : <Choices {...forgery} giveUp={() => save({ step: 1 })} />}
    >
      {!over && <Sentence />}
      {changed ? <Outcome wording={wording} result={over ? result : undefined} /> : <Bet />}
      {over && <Learnt more={t('With nearly half of the mining, a lucky forger often wins too.')} />}
      {changed && <Rows rows={scoreRows(forgery)} />}
    </Frame>
  )
}

/** Offers to give up only once the student has fallen further behind, so that a lucky start does not end the chapter. */
function Choices({ giveUp, ...forgery }: Forgery & { giveUp: () => void }) {
  const { state, broken, mining, mineAgain, change } = forgery
  const ready = useChapter().work.bet !== undefined && !mining
  return (
    <>
      {state.mined > 0 && behind(forgery) > state.copy.length && (
        <Action plain ready={ready} onClick={giveUp}>
          {t('Give up')}
        </Action>
      )}
      <Action ready={ready} onClick={broken ? mineAgain : () => change(1)}>
        {broken ? t('Mine block {height} again', { height: broken.height }) : t('Make it 1')}
      </Action>
    </>
  )
}

const blocks = (n: number) => tn('{n} block', '{n} blocks', n)

const lastHeight = ({ original }: HandmineForgeryState) => original.at(-1)!.height

/** Returns by how many blocks the valid part of the student's copy is shorter than the others' chain. */
const behind = ({ state, broken }: Forgery) => state.height - (broken ? broken.height - 1 : lastHeight(state))

function narrate({ state, changed, broken }: Forgery, over: boolean) {
  const { copy, mined, tries } = state
  const detail = over
    ? t('No node would switch to your copy, because it does not have more work than theirs.')
    : t('Each block contains the hash of the one before, so one change reaches all that follow.')
  const two = (headline: string) => ({ mood: 'two' as const, headline, detail })
  const found = state.height - lastHeight(state)
  if (!changed) return { headline: t('Suppose you paid ben 5, and that payment now lies 4 blocks deep.'), detail }
  if (mined)
    return two(
      tn(
        'You mined {n} block again. Meanwhile, the others found {found}.',
        'You mined {n} blocks again. Meanwhile, the others found {found}.',
        mined,
        { found },
      ),
    )
  if (tries)
    return two(
      t('You mine block {height} again. Meanwhile, the others found {found}.', { height: broken!.height, found }),
    )
  if (copy.some((b) => b.counts))
    // about once in 1,000 changes
    return two(t('One changed number broke some blocks. By luck, another still counts.'))
  return two(t('One changed number broke block {height}, and every block after it.', { height: copy[0].height }))
}

function scoreRows(forgery: Forgery): Row[] {
  const { tries, others, copy } = forgery.state
  const row = (name: string, value: string, tone?: string): Row => [
    <span class="soft">{name}</span>,
    <b class={tone}>{value}</b>,
  ]
  return [
    row(t('Your tries'), formatNumber(tries)),
    row(t('Tries of the 11 others'), formatNumber(tries * others)),
    row(t('Behind at the start'), blocks(copy.length)),
    row(t('Behind now'), blocks(behind(forgery)), 'bad'),
  ]
}

function branchesOf({ state, amount, changed }: Forgery): Branch[] {
  const { copy, height, others } = state
  const first = copy[0].height
  const stones = stonesOf(first - 3, height, 'common', { [first]: t('you pay ben {amount}', { amount: firstAmount }) })
  const common: Branch = { stones, face: 'common', label: tn('{n} node', '{n} nodes', changed ? others : others + 1) }
  const forged = copy.map((b, i): Stone => ({
    height: b.height,
    look: b.counts ? 'rival' : 'broken',
    note: i ? '' : t('you pay ben {amount}', { amount }),
  }))
  return changed ? [common, { stones: forged, face: 'rival', label: t('you') }] : [common]
}
