// The file that a student hands in: a summary for people, and then a link that contains all the work.
import { isWork, workFormat, type Work } from '../model/work'
import { t } from '../text/catalogue'
import { encodeRun, unpack } from './runLink'

const marker = 'network.html?run='

export function handInName({ name }: Work): string {
  const words = name.toLowerCase().match(/[\p{L}\p{M}\p{N}]+/gu) ?? []
  return `${['cairn', [...words.join('-')].slice(0, 40).join('')].filter(Boolean).join('-')}.txt`
}

export async function handInText(work: Work, summary: string[]): Promise<string> {
  const note = t('The next line contains all the work. Do not change it.')
  const link = marker + (await encodeRun({ lesson: work }))
  return [t('Cairn lesson: {name}', { name: work.name }), '', ...summary, '', note, link, ''].join('\n')
}

/** Returns the work in the text of a file. Mail programs may have wrapped the link's line. */
export async function readHandIn(text: string): Promise<Work> {
  const link = /\?run=([\w-]+(?:\r?\n[\w-]+)*)/.exec(text)?.[1]
  if (!link) throw new Error(t('This file contains no work. Choose the file that “Hand in everything” saved.'))
  const { lesson } = ((await unpack(link.replace(/\s/g, ''))) ?? {}) as { lesson?: Work }
  if (lesson && lesson.format > workFormat)
    throw new Error(
      t('This file is from a newer page. Open it with the page of cairn {version}.', {
        version: String(lesson.version),
      }),
    )
  if (!isWork(lesson)) throw new Error(t('The work in this file is incomplete or damaged. Save the file again.'))
  return lesson
}
