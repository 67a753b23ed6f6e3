// Tests why the page says that a branch has won, with the cases that the terminal's tests read too.
import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { test } from 'node:test'
import { logFinality } from '../../src/model/finalityLog'
import { narrate } from '../../src/text/narration'
import { storeOfStory, storyStart } from '../helpers/story'

interface Case {
  about: string
  finals: { at: number; node: string; block: string }[]
  cause: keyof typeof texts
}

const texts = {
  work: 'The branch with more work won, 2 blocks to 2.',
  vote: 'The branch with the final block won, 2 blocks to 2.',
  unknown: 'The other branch won, 2 blocks to 2.',
}

test('wonByVote gives the causes of the terminal', async () => {
  const file = new URL('../../../cmd/internal/tui/testdata/winners.json', import.meta.url)
  const { cases } = JSON.parse(await readFile(file, 'utf8')) as { cases: Case[] }
  const switchAt = storyStart + 10_000
  for (const { about, finals, cause } of cases) {
    const nodes = ['ann a2', `ben ${'b2 '.repeat(10)}${'a2 '.repeat(10)}`.trim()]
    const store = storeOfStory({ lab: true, branches: ['g a1 a2', 'g b1 b2'], nodes })
    let polled = 0
    for (const { at, node, block } of finals) {
      const final = { hash: block, height: store.timeline.byID.get(block)!.height, voters: [] }
      const peer = store.timeline.peers.find((p) => p.name === node)!
      logFinality(peer.finality, switchAt + at, { validators: ['ann'], final }, polled)
      polled = switchAt + at
    }
    assert.equal(narrate(store, store.source.network).text, texts[cause], about)
  }
})
