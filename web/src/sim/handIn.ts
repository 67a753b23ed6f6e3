// The file that a student hands in: a summary for people, and then a link that contains all the work.
import { isWork, workFormat, type Work } from '../model/work'
import { t } from '../text/catalogue'
import { decodeBase64 } from './engine'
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

/** Returns the text of a file. Unlike File.text, a FileReader also decodes UTF-16. */
export function textOf(file: File): Promise<string> {
  return new Promise((resolve, reject) => {
    const reader = new FileReader()
    reader.onload = () => resolve(reader.result as string)
    reader.onerror = () => reject(reader.error)
    reader.readAsText(file)
  })
}

/**
 * Returns the packed runs in a text, each with the words that follow it. Like `cairn lab mark`, it ignores what programs
 * insert when they wrap or quote a long line. Every run begins with H4sI, and has at most 64 KB.
 */
function packedRuns(text: string): string[] {
  const joined = text.replace(/[\s>|=\p{Cf}]/gu, '')
  return [...joined.matchAll(/run.{0,7}?(?=(H4sI[\w-]{0,65532}))/g)].map(([, run]) => run)
}

/**
 * Unpacks a run that other words may follow. Browsers reject data after the end of a gzip stream, so it tries each
 * possible end: the last byte is the highest of the unpacked size, and therefore 0.
 */
async function unpackBeginning(text: string): Promise<unknown> {
  const bytes = decodeBase64(text.replace(/-/g, '+').replace(/_/g, '/') + (text.length % 4 === 1 ? 'A' : ''))
  for (let last = bytes.indexOf(0); last >= 0; last = bytes.indexOf(0, last + 1)) {
    const run = await unpack(text.slice(0, Math.ceil(((last + 1) * 4) / 3)))
    if (run) return run
  }
  return undefined
}

/** Returns the first work in the text of a file. */
export async function readHandIn(text: string): Promise<Work> {
  const runs = packedRuns(text)
  if (!runs.length) throw new Error(t('This file contains no work. Choose the file that “Hand in everything” saved.'))
  let lesson: Work | undefined
  for (const run of runs) lesson ??= ((await unpackBeginning(run)) as { lesson?: Work } | undefined)?.lesson
  if (lesson && lesson.format > workFormat)
    throw new Error(
      t('This file is from a newer page. Open it with the page of cairn {version}.', {
        version: String(lesson.version),
      }),
    )
  if (!isWork(lesson)) throw new Error(t('The work in this file is incomplete or damaged. Save the file again.'))
  return lesson
}
