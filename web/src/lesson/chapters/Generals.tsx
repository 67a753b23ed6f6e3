// Chapter 4: eve first crashes, and then gives two different orders. The next block decides between them.
import { Caption } from '../../components/Face'
import { Tree } from '../../components/Tree'
import { beliefsOf, type Belief, type Beliefs, type Order } from '../../model/beliefs'
import { branchesOf } from '../../model/branches'
import { t, tn } from '../../text/catalogue'
import { ClosingFrame, useProblem } from '../cases/Closing'
import { Frame } from '../Frame'
import { Action, Bet, Learnt, Onward, Outcome, Rows, sayChoice, Sentence } from '../parts'
import { NetworkStage } from '../Stage'
import { useChapter, useFinish } from '../useChapter'
import { slowAfterChanges, useCaseRun, useRun, type RunView } from '../useRun'

const [calm, crashed, restarted, ordered, decided] = [0, 1, 2, 3, 4]
const buttons = [t('Crash eve'), t('Start eve again'), t('Let eve give two orders'), t('Let time run, and see')]
const speeds = [() => 0, slowAfterChanges(0.2, 200), () => 1.5, () => 0.08, slowAfterChanges(0.3, 450)]
const differences: [string, string][] = [
  [t('A crashed node'), t('says nothing')],
  [t('A Byzantine node'), t('may say anything')],
]

export function Generals() {
  const { chapter, work } = useChapter()
  const run = useRun({ speed: (run) => speeds[run.step](run) })
  const { step, waiting } = run
  const beliefs = beliefsIn(run)
  const betting = step === ordered && waiting
  const finished = step === decided && waiting
  useFinish(finished)
  return (
    <Frame
      run={run}
      {...narrate(run, beliefs)}
      {...drawingsOf(run, beliefs)}
      actions={
        step === decided ? (
          <>
            <Action plain onClick={run.again}>
              {t('See it again')}
            </Action>
            <Onward to="closing" ready={finished} />
          </>
        ) : (
          <Action onClick={run.next} ready={waiting && (!betting || work.bet !== undefined)}>
            {buttons[step]}
          </Action>
        )
      }
    >
      {step < decided ? (
        <Sentence />
      ) : (
        <Outcome result={finished ? sayChoice(chapter, chapter.choices![chapter.answer]) : undefined} />
      )}
      {betting && <Bet />}
      {finished && <Learnt />}
      {finished && <Rows rows={differences} />}
    </Frame>
  )
}

export function GeneralsClosing() {
  const { variant, answered } = useProblem()
  const run = useCaseRun(variant, ordered, answered, speeds[decided])
  const beliefs = beliefsIn(run, 0)
  const node = variant.finder!
  return (
    <ClosingFrame
      brief={t('eve gives the same two orders again. This time, {node} will find the next block.', { node })}
      hint={t('The ring marks {node}. Below each general is the order that it holds.', { node })}
      seen={run.ended && narrate(run, beliefs).headline}
      why={t(
        'A miner puts the order that it holds into its block. All others then accept that order, however many held the other.',
      )}
      clock={run.clock}
      {...drawingsOf(run, beliefs, node)}
    />
  )
}

// Translators: the two orders of the generals, in capitals.
const [attack, retreat] = [t('ATTACK'), t('RETREAT')]

/** The majority's order comes first, so it has the colour of the common branch, although it loses. */
const ordersOf = ({ scene }: RunView): [Order, Order] => [
  { name: retreat, id: scene.payment('RETREAT') },
  { name: attack, id: scene.payment('ATTACK') },
]

function beliefsIn(run: RunView, turnedFor = run.step === decided ? Infinity : 0): Beliefs {
  if (run.step < ordered) return beliefsOf(run.scene, { turnedFor: 0 })
  const beliefs = beliefsOf(run.scene, { orders: ordersOf(run), turnedFor })
  // An order keeps its colour when it has won.
  return { ...beliefs, nodes: beliefs.nodes.map((n): Belief => (n.order === attack ? { ...n, face: 'rival' } : n)) }
}

function drawingsOf(run: RunView, beliefs: Beliefs, ringed = 'you') {
  const { step } = run
  const open = step >= ordered && !decidingBlock(run) ? t('the next block') : undefined
  const notes = step >= ordered ? Object.fromEntries(ordersOf(run).map(({ id, name }) => [id, name])) : {}
  return {
    stage: (
      <NetworkStage
        beliefs={beliefs}
        you={ringed}
        tags={step >= ordered ? { eve: t('traitor') } : undefined}
        arrowsFrom={step === ordered ? 'eve' : undefined}
        captions={<OrderCaptions step={step} beliefs={beliefs} />}
      />
    ),
    tree: <Tree branches={branchesOf(beliefs, { notes, open })} />,
  }
}

/** Returns the block that contains one of the orders, with the name of this order. */
const decidingBlock = (run: RunView) =>
  ordersOf(run)
    .flatMap(({ id, name }) => run.scene.blocksWith(id).map((block) => ({ ...block, order: name })))
    .at(0)

const holders = ({ nodes }: Beliefs, order: string) => nodes.filter((n) => n.name !== 'eve' && n.order === order).length

function narrate(run: RunView, beliefs: Beliefs) {
  const { step, waiting, scene } = run
  const { height } = scene.node('you').tip
  if (step === calm)
    return {
      headline: t('Twelve generals must obey the same order, and can only send messengers.'),
      detail: t('Each node is a general. What happens if one of them fails?'),
    }
  if (step === crashed)
    return {
      headline: waiting
        ? t('eve has crashed, and the other 11 agree on block {height}.', { height })
        : t('eve has crashed.'),
      detail: t('A crashed node sends nothing, so it misleads nobody. Blocks travel around it.'),
    }
  if (step === restarted)
    return {
      headline: waiting ? t('eve is back, and has fetched the block that she missed.') : t('eve starts again.'),
      detail: t('A crash is only a fault. What if she lies instead?'),
    }
  const block = decidingBlock(run)
  if (!block)
    return {
      mood: 'two' as const,
      headline: t('eve is a traitor: ATTACK has reached {attack} of the generals, and RETREAT {retreat}.', {
        attack: holders(beliefs, attack),
        retreat: holders(beliefs, retreat),
      }),
      detail: t(
        'Her orders are two payments that spend the same coin. Each general keeps the first to arrive, and passes it on.',
      ),
    }
  const values = { order: block.order, height: block.height, node: block.finder! }
  return {
    mood: waiting ? ('calm' as const) : ('two' as const),
    headline: waiting
      ? t('All 11 loyal generals obey {order}, because block {height} contains it.', values)
      : t('{node} has found block {height}, and it contains {order}.', values),
    detail: t(
      '{node} held {order}, and put it into the block. A coin can be spent only once, so all drop the other order.',
      values,
    ),
  }
}

function OrderCaptions({ step, beliefs }: { step: number; beliefs: Beliefs }) {
  if (step < ordered)
    return (
      <>
        <Caption face="common" title={t('has the newest block')} />
        {step === crashed && <Caption face="silent" title={t('has crashed')} />}
        {step === restarted && <Caption face="behind" title={t('has not heard yet')} />}
      </>
    )
  const hold = (order: string) => tn('{n} holds {order}', '{n} hold {order}', holders(beliefs, order), { order })
  return (
    <>
      <Caption face="rival" title={hold(attack)} detail={t('signed by eve')} />
      <Caption face="common" title={hold(retreat)} detail={t('also signed by eve')} />
    </>
  )
}
