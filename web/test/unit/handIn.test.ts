import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Work } from '../../src/model/work'
import { handInText, readHandIn } from '../../src/sim/handIn'
import { encodeRun } from '../../src/sim/runLink'

const workOf = (name: string): Work => ({ format: 1, version: '', name, student: 7, chapters: {}, exercises: {} })

test('readHandIn finds the work in whatever editors and mail programs make of a file', async () => {
  const otherLink = `network.html?run=${await encodeRun({ scenario: 'nodes ann' })}`
  const changes: { [name: string]: (text: string) => string } = {
    'a line below': (text) => `${text}Regards\nAda`,
    'a letter below': (text) => `${text}A`,
    'wrapped, with trailing spaces': (text) => text.replace(/.{17}/g, '$& \r\n'),
    quoted: (text) => text.replace(/.{40}/g, '$&\n').replace(/^/gm, '> '),
    'quoted-printable': (text) => text.replace('=', '=3D').replace(/.{40}/g, '$&=\r\n'),
    'another link first': (text) => `${otherLink}\n${text}`,
  }
  // The length of the link decides how many bits its last character has.
  for (const work of ['A', 'Ad', 'Ada', 'Adam', 'Adele'].map(workOf))
    for (const [name, change] of Object.entries(changes))
      assert.deepEqual(await readHandIn(change(await handInText(work, []))), work, name)
})

test('readHandIn rejects a link that is cut off or changed', async () => {
  const text = (await handInText(workOf('Ada'), [])).trim()
  for (const damaged of [text.slice(0, -12), text.slice(0, -30) + text.slice(-29)])
    await assert.rejects(readHandIn(`${damaged}\nRegards`), /incomplete or damaged/)
})
