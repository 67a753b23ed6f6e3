// The first screen: a running network, and one button.
import type { ComponentChildren } from 'preact'
import { useMemo, useRef } from 'preact/hooks'
import { Caption } from '../components/Face'
import { Tree } from '../components/Tree'
import { useFocusRecovery, useTitle } from '../hooks/common'
import { beliefsOf, isRival, type Beliefs } from '../model/beliefs'
import { branchesOf } from '../model/branches'
import { isBegun } from '../model/work'
import { ChapterRun } from '../sim/chapterRun'
import type { Scene } from '../sim/scene'
import type { WebOutline } from '../sources/goTypes'
import { rich, t, tn, translationCredit } from '../text/catalogue'
import { Headline, TimeStrip } from './Frame'
import { ReplaceWork } from './ReplaceWork'
import { NetworkStage } from './Stage'
import { chapterLink, useLesson } from './useChapter'
import { prefersStill, slowAfterChanges, useClock } from './useRun'

const headline = t('A live blockchain: 12 computers agree on who paid whom, with nobody in charge.')

export function Welcome() {
  const { engine, chapters, workbook } = useLesson()
  const run = useMemo(() => {
    const run = new ChapterRun(engine, { chapter: 'welcome', student: 0, attempt: 1 }, 0)
    run.begin()
    // The screen opens with the wave of a new block. A still picture shows the wave on its way.
    for (let moves = prefersStill() ? 6 : 1; moves > 0; moves--) run.advance(600_000)
    return run
  }, [engine])
  const clock = useClock(run, slowAfterChanges(0.12, 200, 20), prefersStill())
  useTitle(t('A live blockchain'))
  const beliefs = beliefsOf(run.scene, { turnedFor: 200 })
  const forked = beliefs.nodes.some((n) => isRival(n.face))
  const begun = isBegun(workbook.work)
  return (
    <div class="lesson">
      <Headline
        headline={headline}
        detail={
          <>
            {t('Each computer is a node.')} {forked ? fork : news(run.scene)}
          </>
        }
      />
      <div class="lesson-stage">
        <NetworkStage beliefs={beliefs} captions={<Legend beliefs={beliefs} forked={forked} />} />
      </div>
      <Invitation>
        <a class="lesson-button strong" href={begun ? '#/lesson' : chapterLink(chapters[0])}>
          {begun ? t('Continue the lesson') : t('Start: mine a block')}
        </a>
        <p class="lesson-note">
          {rich('Eight short chapters, or {play}', { play: <a href="#/">{t('play freely')}</a> })}
        </p>
        <ReplaceWork replaced={(fromFile) => fromFile && (location.hash = '#/lesson')} />
        {translationCredit && <p class="lesson-note">{translationCredit}</p>}
      </Invitation>
      <TimeStrip clock={clock}>
        <Tree branches={branchesOf(beliefs)} />
      </TimeStrip>
    </div>
  )
}

const fork = t('Two found a block at almost the same time, and a later block will decide between them.')

function news({ blocks, nodes }: Scene): string {
  const newest = nodes.map((n) => n.tip).reduce((a, b) => (b.height > a.height ? b : a), blocks[0])
  const count = nodes.filter((n) => n.tip === newest).length
  const values = { node: newest.finder ?? '', height: newest.height }
  return newest.finder === 'you'
    ? tn(
        'Yours has just found block {height}, the next page of their list, and {n} of 12 has it.',
        'Yours has just found block {height}, the next page of their list, and {n} of 12 have it.',
        count,
        values,
      )
    : tn(
        '{node} has just found block {height}, the next page of their list, and {n} of 12 has it.',
        '{node} has just found block {height}, the next page of their list, and {n} of 12 have it.',
        count,
        values,
      )
}

function Legend({ beliefs, forked }: { beliefs: Beliefs; forked: boolean }) {
  return (
    <>
      <Caption face="common" title={t('has block {height}', { height: beliefs.lead?.height ?? 0 })} />
      {forked ? (
        <Caption face="rival" title={t('has a rival block')} />
      ) : (
        <Caption face="behind" title={t('has not heard yet')} />
      )}
    </>
  )
}

function Invitation({ children }: { children: ComponentChildren }) {
  const section = useRef<HTMLElement>(null)
  useFocusRecovery(section)
  return (
    <section ref={section} class="lesson-invitation">
      <h2>
        {t('One of them is you.')}
        <br />
        {t('Can you cheat?')}
      </h2>
      <p class="soft">{t('Forge the past, spend a coin twice, turn traitor. See what holds, and what breaks.')}</p>
      {children}
    </section>
  )
}

/** The first screen while the simulator loads. A failed start replaces the text of the element "startup". */
export function LoadingWelcome({ names, links }: WebOutline) {
  const beliefs = beliefsOf({
    now: 0,
    blocks: [],
    nodes: names.map((name) => ({ name, moves: [] })),
    links: links.map((ends) => ({ ends, state: 'whole' })),
    hops: () => [],
    blocksWith: () => [],
  })
  const status = (
    <span id="startup" role="status">
      {t('The computers are simulated in this tab, and start in a moment.')}
    </span>
  )
  return (
    <div class="lesson">
      <Headline headline={headline} detail={status} />
      <div class="lesson-stage">
        <NetworkStage beliefs={beliefs} captions={null} />
      </div>
      <Invitation>
        <span class="lesson-button strong loading">{t('Start: mine a block')}</span>
        <p class="lesson-note">&nbsp;</p>
        <div class="replace" />
      </Invitation>
      <section class="lesson-time" />
    </div>
  )
}
