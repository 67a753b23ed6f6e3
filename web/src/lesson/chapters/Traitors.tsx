// Chapter 8: one validator that votes on both sides of a cut achieves nothing. Two break finality, and are convicted.
import { useState } from 'preact/hooks'
import { CopyField } from '../../components/CopyField'
import { saveFile } from '../../components/saveFile'
import { Tree } from '../../components/Tree'
import { Tallies } from '../../components/Votes'
import { beliefsOf } from '../../model/beliefs'
import { branchesOf } from '../../model/branches'
import { t } from '../../text/catalogue'
import { votesOf } from '../cases/betrayals'
import { Council } from '../cases/Council'
import { Frame } from '../Frame'
import { Action, Bet, Learnt, Onward, Outcome, Sentence } from '../parts'
import { NetworkStage } from '../Stage'
import { useChapter, useFinish } from '../useChapter'
import { slowAfterChanges, slowForVotes, useRun, type Run } from '../useRun'
import { VoteFlights, VoteLegend } from './VoteFlights'
import './votes.css'

const [honest, one, two, healed] = [0, 1, 2, 3]
const buttons = [t('Cut, and let eve cheat'), t('Let fay cheat too'), t('Heal, and see')]
const speed = slowForVotes(slowAfterChanges(0.5, 250, 12))

export function Traitors() {
  const { work, simulator } = useChapter()
  const run = useRun({ speed })
  const [unsaved, setUnsaved] = useState('') // the evidence, if its download may have been blocked
  const { scene, step, waiting } = run
  const beliefs = beliefsOf(scene, { common: ['ann'] })
  const finished = step === healed && waiting
  useFinish(finished)
  const save = () => {
    const text = JSON.stringify(simulator.call('evidence', undefined, scene.info.names.indexOf('you')), null, 2) + '\n'
    if (!saveFile(new File([text], 'evidence.json', { type: 'application/json' }))) setUnsaved(text)
  }
  // The left side convicts a traitor early, for a vote on a shorter chain. The chapter shows only the later evidence.
  const traitors = finished ? undefined : ['eve', 'fay'].slice(0, step)
  const tags = traitors && Object.fromEntries(traitors.map((name) => [name, t('traitor')]))
  const seats = { left: ['ann'], traitors: traitors ?? [], right: step === one ? ['fay', 'joe'] : ['joe'] }
  return (
    <Frame
      run={run}
      {...narrate(run)}
      stage={
        <NetworkStage
          beliefs={beliefs}
          tags={tags}
          captions={waiting ? <Tallies beliefs={beliefs} accused={traitors} /> : <VoteLegend />}
        >
          <VoteFlights run={run} />
        </NetworkStage>
      }
      tree={<Tree branches={branchesOf(beliefs)} />}
      actions={
        finished ? (
          <>
            <Action plain onClick={save}>
              {t('Save the evidence')}
            </Action>
            <Onward to="dial" />
          </>
        ) : (
          <Action onClick={run.next} ready={waiting && work.bet !== undefined}>
            {buttons[Math.min(step, two)]}
          </Action>
        )
      }
    >
      {!finished && <Sentence />}
      {step === honest ? <Bet /> : <Outcome result={finished ? t('two of four') : undefined} />}
      {finished ? <Evidence run={run} /> : step > honest && <Council seats={seats} labels={votesOf(seats)} />}
      {finished &&
        (unsaved ? <CopyField label={t('If no download starts, copy this text')} text={unsaved} /> : <Learnt />)}
    </Frame>
  )
}

function narrate({ step, waiting, scene }: Run) {
  const [left, right] = ['ann', 'joe'].map((name) => scene.node(name).finality!.final.height)
  if (step === honest)
    return {
      headline: t('An honest validator votes at most once per round. A traitor votes twice.'),
      detail: t('ann, eve, fay and joe are the validators, and three votes are needed.'),
    }
  const tense = (headline: string, detail: string, mood: 'two' | 'alarm' = 'two') => ({ headline, detail, mood })
  if (step === one)
    return waiting
      ? tense(
          t('One traitor is not enough: only one side gets three votes.'),
          t(
            'Block {right} is final on the right. On the left, ann and eve have only two votes, so their rival blocks are not final.',
            { right },
          ),
        )
      : tense(
          t('The network is cut, and eve votes on both sides.'),
          t('She passes on neither blocks nor the votes of others, so each side is alone.'),
        )
  if (step === two)
    return waiting
      ? tense(
          t('Two traitors are enough: each side has made its own branch final.'),
          t(
            'Block {left} is final on the left, and a rival block {right} on the right. No honest node knows of both blocks yet.',
            { left, right },
          ),
          'alarm',
        )
      : tense(
          t('Now fay votes on both sides too.'),
          t('With eve and fay, each honest validator has the three votes it needs.'),
        )
  return waiting
    ? tense(
        t('Two rival blocks are final: eve and fay voted for both.'),
        t(
          'Two groups of three share at least two of the four validators. No honest node gives up a final block, so only people can repair this.',
        ),
        'alarm',
      )
    : tense(t('The links are whole again.'), t('The nodes compare the votes that they have received.'), 'alarm')
}

/** Shows which validators have signed each of the two final blocks. */
function Evidence({ run: { scene } }: { run: Run }) {
  const { final, rival } = scene.node('you').finality!
  const both = (name: string) => final.voters.includes(name) && rival!.voters.includes(name)
  const [left, right] = [final, rival!].map(({ voters }) => voters.filter((name) => !both(name)))
  return (
    <Council
      seats={{ left, traitors: final.voters.filter(both), right }}
      labels={[
        t('signed block {height}', { height: final.height }),
        t('signed the rival block {height}', { height: rival!.height }),
      ]}
    />
  )
}
