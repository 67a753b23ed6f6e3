// Chapter 7: during a cut, one shop serves at two blocks deep, and the other waits until a payment is final.
import type { ComponentChildren } from 'preact'
import { Cup } from '../../components/Face'
import { Tree } from '../../components/Tree'
import { Tallies } from '../../components/Votes'
import { useNarrow } from '../../hooks/common'
import { beliefsOf, type Beliefs } from '../../model/beliefs'
import { branchesOf } from '../../model/branches'
import { lessonLayout } from '../../model/layout'
import { t, tc, tn } from '../../text/catalogue'
import { ClosingFrame, useProblem } from '../cases/Closing'
import { divided, Frame } from '../Frame'
import { Action, Bet, Learnt, Onward, Outcome, Sentence } from '../parts'
import { NetworkStage } from '../Stage'
import { useChapter, useFinish } from '../useChapter'
import { slowAfterChanges, slowForVotes, useCaseRun, useRun, type RunView } from '../useRun'
import { Queues, queuesOf, servedAt, servedBy, type Queue } from './Queues'
import { VoteFlights, VoteLegend } from './VoteFlights'
import './votes.css'

const [whole, cut, healed] = [0, 1, 2]
const mining = slowForVotes(slowAfterChanges(0.5, 250, 20))
const healing = slowForVotes(slowAfterChanges(0.9, 400, 15))

export function Final() {
  const { work } = useChapter()
  const run = useRun({ speed: (run) => (run.step === healed ? healing : mining)(run) })
  const { scene, step, waiting } = run
  const beliefs = beliefsOf(scene, { common: ['ann'], turnedFor: 2100 })
  const queues = queuesOf(scene, run.tipBefore(healed, 'hal'), true)
  const finished = step === healed && waiting
  useFinish(finished)
  const notes = {
    [scene.payment('A2')]: t('the cheat’s coins, spent elsewhere'),
    [scene.payment('A')]: t('the cheat pays both shops'),
  }
  return (
    <Frame
      run={run}
      {...narrate(run, queues)}
      stage={<ShopStage {...{ run, beliefs, queues }} counted={step !== cut || stalled(run)} />}
      tree={<Tree branches={branchesOf(beliefs, { notes })} />}
      actions={
        finished ? (
          <Onward to="closing" />
        ) : (
          <Action onClick={run.next} ready={waiting && work.bet !== undefined}>
            {step === whole ? t('Cut, and open the shops') : t('Heal, and see')}
          </Action>
        )
      }
    >
      {finished ? (
        <Outcome result={t('Shop A')} wording={(i) => [t('Shop A'), t('Shop B'), tc('chapter final', 'both')][i]} />
      ) : (
        <Sentence />
      )}
      <Queues queues={queues} notes={step === whole ? undefined : costsOf(run, queues)} />
      {step === whole && <Bet />}
      {finished && <Learnt />}
    </Frame>
  )
}

/** Reports whether both sides have noticed that they lack votes. */
const stalled = ({ scene }: RunView) => ['ann', 'kim'].every((name) => scene.node(name).finality!.stall)

const secondsOf = ({ since }: RunView) => Math.floor(since(cut) / 1000)

/** Returns the seconds from the cut until shop A served, which it must have done. */
function waitAtA({ scene, since }: RunView): number {
  const { at } = scene.node('hal').moves.find(({ tip }) => scene.depth('A', tip) >= servedAt)!
  return Math.round((at - scene.now + since(cut)) / 1000)
}

/** Returns what each shop has gained and lost so far. */
function costsOf(run: RunView, [a, b]: [Queue, Queue]): [ComponentChildren, ComponentChildren] {
  const served = servedBy(a) > 0 // until then, the customers of both shops wait
  const line = (look: 'benefit' | 'cost', text: string | false) => text && <p class={look}>{text}</p>
  return [
    <>
      {line('benefit', served && t('available: served all after {seconds} s', { seconds: waitAtA(run) }))}
      {line('cost', a.cheat === 'undone' && t('lost a coffee to the cheat'))}
    </>,
    <>
      {line('cost', served && t('honest customers waited {seconds} s', { seconds: secondsOf(run) }))}
      {line('benefit', b.cheat === 'refused' && t('consistent: lost no coffee'))}
    </>,
  ]
}

function narrate(run: RunView, [a]: [Queue, Queue]) {
  const { step, waiting, scene } = run
  const height = scene.node('ann').finality!.final.height
  if (step === whole)
    return {
      headline: t('The validators have made block {height} final: no honest node will give it up.', { height }),
      detail: t(
        'Next, a cut. Each shop gets 4 honest customers and a masked cheat, whose friend spends the same coins across the cut.',
      ),
    }
  if (step === cut && !stalled(run))
    return divided(
      t('The network is cut, and the votes stop at the cut.'),
      t('Two validators are on each side, and a block needs three votes.'),
    )
  if (step === cut)
    return divided(
      servedBy(a)
        ? t('Shop A has served all 5 customers. Shop B has served none.')
        : t('Neither side has enough votes, but both go on mining.'),
      t('No block found since the cut is final. Neither shop can tell the cheat from an honest customer.'),
    )
  if (!waiting)
    return divided(
      a.cheat === 'undone'
        ? t('The other branch wins: the cheat’s payments are undone.')
        : t('The links are whole again, and the votes get through.'),
      t('The honest payments are mined again. Shop B serves as soon as they are final.'),
    )
  return {
    headline: t('Shop A lost a coffee. Shop B kept its honest customers waiting for {seconds} s.', {
      seconds: secondsOf(run),
    }),
    detail: t('Had the cut lasted a day, shop B would have sold nothing for a day. All honest customers have paid.'),
  }
}

export function FinalClosing() {
  const { variant, answered } = useProblem()
  const run = useCaseRun(variant, cut, answered, mining)
  const { scene } = run
  const beliefs = beliefsOf(scene, { common: ['ann'] })
  const queues = queuesOf(scene, scene.node('hal').tip, false)
  const side = beliefs.sides.find((s) => s.includes(scene.info.names.indexOf('kim')))!
  const validators = side.filter((i) => scene.node('kim').finality!.validators.includes(scene.info.names[i])).length
  return (
    <ClosingFrame
      brief={
        variant.idle
          ? tn(
              'The shops’ side of this cut has {n} validator, and no miner.',
              'The shops’ side of this cut has {n} validators, and no miner.',
              validators,
            )
          : tn(
              'The shops’ side of this cut has {n} validator, and goes on mining.',
              'The shops’ side of this cut has {n} validators, and goes on mining.',
              validators,
            )
      }
      hint={t('Three of the four votes make a block final. Today, all customers are honest.')}
      seen={
        run.ended &&
        t('During the cut, shop A served {a} of 4 customers, and shop B served {b}.', {
          a: servedBy(queues[0]),
          b: servedBy(queues[1]),
        })
      }
      why={t('Shop A needs new blocks on its side. Shop B needs new blocks and three votes.')}
      clock={run.clock}
      stage={<ShopStage {...{ run, beliefs, queues }} counted={run.ended} />}
      tree={<Tree branches={branchesOf(beliefs)} />}
    >
      <Queues queues={queues} />
    </ClosingFrame>
  )
}

interface StageProps {
  run: RunView
  beliefs: Beliefs
  queues: [Queue, Queue]
  counted: boolean // false while the nodes' counts of votes are still those from before the cut
}

function ShopStage({ run, beliefs, queues: [a, b], counted }: StageProps) {
  const narrow = useNarrow() // a longer sign would cover the neighbours
  return (
    <NetworkStage beliefs={beliefs} captions={counted ? <Tallies beliefs={beliefs} /> : <VoteLegend />}>
      <Sign node="hal" name={narrow ? t('A') : t('Shop A')} state={a.honest[0]} />
      <Sign node="kim" name={narrow ? t('B') : t('Shop B')} state={b.honest[0]} />
      <VoteFlights run={run} />
    </NetworkStage>
  )
}

/** Draws a shop's sign above its node. */
function Sign({ node, name, state }: { node: string; name: string; state: Queue['cheat'] }) {
  const { places, radius, width } = lessonLayout([node], useNarrow())
  const scale = Math.max(0.74, radius / 26)
  const [x, y] = [places[0].x, places[0].y - radius - 23 * scale]
  const half = 16 + 4.8 * name.length
  const shift = Math.min(0, (width - x) / scale - half - 8) // keeps the sign inside the drawing
  const [left, right] = [shift - half, shift + half]
  return (
    <g class="shop-sign" transform={`translate(${x} ${y}) scale(${scale})`}>
      <path d={`M${left}-17H${right}q6 0 6 6v22q0 6-6 6H6l-6 7l-6-7H${left}q-6 0-6-6v-22q0-6 6-6z`} />
      <g transform={`translate(${left + 10} 0)`}>
        {state === 'served' && <Cup x={-1} y={3} scale={0.5} />}
        {state === 'waiting' && <path d="M-7-10h14L-7 10h14z" />}
        {state === 'waiting' && <path class="sand" d="M-4 9h8L0 3z" />}
      </g>
      <text class="word" x={shift + (state === 'away' ? 0 : 13)}>
        {name}
      </text>
    </g>
  )
}
