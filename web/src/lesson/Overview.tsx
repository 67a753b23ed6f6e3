// The contents of the lesson with the student's progress, beside the card for handing in.
import { useState } from 'preact/hooks'
import { ErrorMessage } from '../components/ErrorMessage'
import { useStore, useTitle } from '../hooks/common'
import type { Chapter } from '../sim/chapterRun'
import { say, t, translationCredit } from '../text/catalogue'
import { Headline } from './Frame'
import { HandIn } from './HandIn'
import { countFinished, exerciseTitles, statusOf, statusTexts } from './summary'
import { Tick } from './Tick'
import { TilePicture } from './TilePicture'
import { chapterLink, useLesson } from './useChapter'
import './overview.css'

export function Overview() {
  const { chapters, workbook } = useLesson()
  useTitle(t('Lesson'))
  const next = chapters.find((c) => workbook.progress(c.name).closing === undefined)
  const [name] = workbook.work.name.trim().split(/\s+/)
  const values = { name, n: countFinished(chapters, workbook.work), total: chapters.length }
  const headline =
    name && name.length < 20
      ? t('{name}, you have finished {n} of {total} chapters.', values)
      : t('You have finished {n} of {total} chapters.', values)
  const saved = workbook.lasting
    ? t('Everything is saved in this browser. You can open any chapter again.')
    : t('This browser keeps your work only until the tab is closed. Save the file before you leave.')
  return (
    <div class="lesson overview">
      <Headline headline={headline} detail={saved} />
      <div class="tiles">
        {chapters.map((c) => (
          <Tile key={c.name} chapter={c} next={c === next} />
        ))}
        <Extras />
        {translationCredit && <p class="lesson-note">{translationCredit}</p>}
      </div>
      <HandIn />
    </div>
  )
}

function Tile({ chapter, next }: { chapter: Chapter; next: boolean }) {
  const lesson = useLesson()
  const progress = lesson.workbook.work.chapters[chapter.name]
  const status = statusOf(lesson, chapter)
  return (
    <a class={`tile ${next ? 'upcoming' : ''}`} href={chapterLink(chapter)}>
      <TilePicture chapter={chapter.name} />
      <b>{say(chapter.title)}</b>
      {progress?.done ? (
        <span class="tile-learnt">{say(chapter.learnt)}</span>
      ) : (
        <span class="soft">{say(chapter.question)}</span>
      )}
      <span class="tile-status">
        {next ? (
          <span class="lesson-button strong">{progress ? t('Continue') : t('Start')}</span>
        ) : (
          <>
            <Tick status={status} /> {statusTexts[status]}
          </>
        )}
      </span>
    </a>
  )
}

function Extras() {
  const { workbook } = useLesson()
  const { exercises } = useStore().source
  const [error, setError] = useState('')
  const solutions = workbook.work.exercises
  const exercise = ([name, title]: [string, string]) => {
    const open = () =>
      exercises!.resume(name).then(
        () => (location.hash = '#/'),
        (e: Error) => setError(e.message),
      )
    const solution = solutions[name]
    return (
      <button key={name} class="lesson-button" onClick={() => void open()}>
        <Tick status={solution?.solved ? 'right' : 'open'} /> {title}{' '}
        {solution && <span class="soft">{solution.solved ? t('solved') : statusTexts.begun}</span>}
      </button>
    )
  }
  return (
    <div class="extras">
      <span class="soft">{t('Extra exercises')}</span>
      <ErrorMessage text={error} />
      {Object.entries(exerciseTitles).map(exercise)}
    </div>
  )
}
