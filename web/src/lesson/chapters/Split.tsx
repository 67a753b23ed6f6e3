// Chapter 3: a coin is spent on both sides of a cut, and the heal undoes one of the payments.
import { Caption, Glyph } from '../../components/Face'
import { Tree } from '../../components/Tree'
import { beliefsOf, type Beliefs } from '../../model/beliefs'
import { branchesOf } from '../../model/branches'
import { t, tn } from '../../text/catalogue'
import { formatList } from '../../text/format'
import { divided, Frame } from '../Frame'
import { Action, Bet, Learnt, Onward, Outcome, Rows, sayChoice, Sentence } from '../parts'
import { NetworkStage } from '../Stage'
import { useChapter, useFinish } from '../useChapter'
import { slowAfterChanges, slowInFlight, useRun, type Run } from '../useRun'

const [whole, cut, spent, healed] = [0, 1, 2, 3]
const buttons = [t('Cut the network'), t('Spend it twice'), t('Heal, and see')]
const mining = slowAfterChanges(0.4, 250)
const healing = slowInFlight(slowAfterChanges(1, 1500, 3))

export function Split() {
  const { chapter, work } = useChapter()
  const run = useRun({ speed: (run) => (run.step === healed ? healing : mining)(run) })
  const { scene, step, waiting } = run
  const beliefs = beliefsOf(scene, { common: ['ann'], turnedFor: step === healed ? Infinity : 0 })
  const sides = sidesOf(run, beliefs)
  const betting = step === spent && waiting
  const finished = step === healed && waiting
  useFinish(finished)
  const notes = { [scene.payment('LEFT')]: t('ann pays ben'), [scene.payment('RIGHT')]: t('ann pays kim') }
  return (
    <Frame
      run={run}
      {...narrate(run, sides)}
      stage={<NetworkStage beliefs={beliefs} captions={<SideCaptions run={run} sides={sides} />} />}
      tree={<Tree branches={branchesOf(beliefs, { notes })} />}
      actions={
        step === healed ? (
          <>
            <Action plain onClick={run.again}>
              {t('See it again')}
            </Action>
            <Onward to="dial" ready={finished} />
          </>
        ) : (
          <Action onClick={run.next} ready={waiting && (!betting || work.bet !== undefined)}>
            {buttons[step]}
          </Action>
        )
      }
    >
      {step < healed && <Sentence />}
      {step === cut && (
        <p>
          {t(
            'Now ann cheats: she signs two payments with the same coin. She sends one to ben, and walks over to kim with the other.',
          )}
        </p>
      )}
      {betting && <Bet />}
      {step === healed && (
        <Outcome result={sides.turned.length ? sayChoice(chapter, chapter.choices![chapter.answer]) : undefined} />
      )}
      {step === healed && sides.turned.length > 0 && <Result run={run} />}
    </Frame>
  )
}

type Sides = ReturnType<typeof sidesOf>

/** Counts the blocks that each side found during the cut, and sorts the nodes by the payment in their chain. */
function sidesOf({ scene, tipBefore }: Run, beliefs: Beliefs) {
  const grown = (node: string) => tipBefore(healed, node).height - tipBefore(spent, node).height
  const believers = (memo: string) => scene.nodes.filter((n) => scene.depth(memo, n.tip) > 0).map((n) => n.name)
  const [forBen, forKim] = [believers('LEFT'), believers('RIGHT')]
  const turned = forBen.filter((name) => scene.depth('RIGHT', tipBefore(healed, name)) > 0)
  return { left: grown('ann'), right: grown('kim'), forBen, forKim, turned, sizes: beliefs.sides.map((s) => s.length) }
}

function narrate({ step, waiting, scene }: Run, { left, right, forBen, forKim, turned, sizes }: Sides) {
  if (step === whole)
    return {
      headline: t('All 12 nodes agree, up to block {height}.', { height: scene.node('ann').tip.height }),
      detail: t('They stay in step because every new block travels along the links.'),
    }
  if (step === cut)
    return divided(
      tn(
        'The network is cut: {n} node on one side, {right} on the other.',
        'The network is cut: {n} nodes on one side, {right} on the other.',
        sizes[0],
        { right: sizes[1] },
      ),
      t('No node has crashed, and none has lied. But neither side hears the other.'),
    )
  if (step === spent)
    return divided(
      forBen.length && forKim.length
        ? t('The network is split, and ann’s coin is spent on both sides.')
        : t('ann pays ben on one side, and pays kim with the same coin on the other.'),
      t('Neither side hears the other, so each believes its own branch.'),
    )
  if (turned.length === 0)
    return divided(t('The links are whole again.'), t('The two sides tell each other about their blocks.'))
  const headline = tn(
    'The branch with more work wins, {n} block to {right}: ann’s payment to kim is undone.',
    'The branch with more work wins, {n} blocks to {right}: ann’s payment to kim is undone.',
    left,
    { right },
  )
  if (waiting)
    return {
      headline,
      detail: tn(
        '{n} node changed its mind, and all 12 agree again.',
        '{n} nodes changed their minds, and all 12 agree again.',
        turned.length,
      ),
    }
  return divided(
    headline,
    tn(
      '{nodes} has changed its mind. The others follow as soon as they hear.',
      '{nodes} have changed their minds. The others follow as soon as they hear.',
      turned.length,
      { nodes: formatList(turned) },
    ),
  )
}

function SideCaptions({ run: { step }, sides }: { run: Run; sides: Sides }) {
  const { left, right, forBen, forKim, turned } = sides
  if (step < spent) return <Caption face="common" title={t('believes the common branch')} />
  const since = (blocks: number) => tn('{n} block since the cut', '{n} blocks since the cut', blocks)
  const believe = (nodes: string[], payee: string) =>
    nodes.length
      ? tn('{n} node believes: ann paid {payee}', '{n} nodes believe: ann paid {payee}', nodes.length, { payee })
      : t('The payment to {payee} waits for a block', { payee })
  const gaveUp = tn('{n} of them gave up {blocks} blocks', '{n} of them gave up {blocks} blocks', turned.length, {
    blocks: right,
  })
  return (
    <>
      <Caption face="common" title={believe(forBen, 'ben')} detail={turned.length ? gaveUp : since(left)} />
      {(step === spent || forKim.length > 0) && (
        <Caption
          face="rival"
          title={believe(forKim, 'kim')}
          detail={step === healed ? t('the longer branch has not arrived yet') : since(right)}
        />
      )}
    </>
  )
}

function Result({ run: { scene, tipBefore } }: { run: Run }) {
  const kept = <b class="good">✓ {t('{depth} deep', { depth: scene.depth('LEFT', scene.node('ben').tip) })}</b>
  const undone = (
    <>
      <span class="soft">{t('was {depth} deep', { depth: scene.depth('RIGHT', tipBefore(healed, 'kim')) })}</span>{' '}
      <b class="bad">✕ {t('undone')}</b>
    </>
  )
  const [toBen, toKim] = [
    <>
      <Glyph face="common" /> {t('ann pays ben')}
    </>,
    <>
      <Glyph face="rival" /> <s>{t('ann pays kim')}</s>
    </>,
  ]
  return (
    <>
      <Learnt />
      <Rows
        rows={[
          [toBen, kept],
          [toKim, undone],
        ]}
      />
    </>
  )
}
