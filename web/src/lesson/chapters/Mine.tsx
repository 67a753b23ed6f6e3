// Chapter 1: the student tries nonces until a block's hash meets the target, and then watches the block spread.
import { NetworkDiagram } from '../../components/NetworkDiagram'
import { Tree } from '../../components/Tree'
import { beliefsOf } from '../../model/beliefs'
import { stonesOf, type Branch } from '../../model/branches'
import { lessonLayout } from '../../model/layout'
import type { HandmineBlock, HandmineSearchState } from '../../sources/goTypes'
import { formatNumber, rich, t, tn } from '../../text/catalogue'
import { Frame } from '../Frame'
import { Action, Bet, Learnt, Onward, Outcome, Sentence } from '../parts'
import { useChapter } from '../useChapter'
import { AfterMining, AmountField, ShortHash } from './mining'
import { TryField } from './TryField'
import { momentOf, useSearch } from './useSearch'
import './mining.css'

const singleTries = 3 // tries that the student makes one by one
const batch = 1000

export const Mine = () => (
  <AfterMining>
    <Search />
  </AfterMining>
)

function Search() {
  const { bet } = useChapter().work
  const { state, amount, since, clock, attempt, restart } = useSearch()
  const { counts: found, nonce: tries } = state.block
  return (
    <Frame
      {...narrate(state)}
      clock={clock}
      back={tries && !found ? () => restart(amount) : undefined}
      stage={
        <div class="mine">
          <Draft block={state.block} amount={amount} change={tries ? undefined : restart} />
          <HashAndTarget hash={state.block.hash} target={state.target} />
          <TryField hashes={state.hashes} found={found} />
        </div>
      }
      tree={<Tree branches={[branchOf(state, amount)]} />}
      actions={
        found ? (
          <Onward to="closing" ready={!clock.speed} />
        ) : (
          <>
            <Action plain={tries >= singleTries} ready={bet !== undefined} onClick={() => attempt(1)}>
              {t('Try the next nonce')}
            </Action>
            {tries >= singleTries && (
              <Action onClick={() => attempt(batch)}>{t('Try {count}', { count: batch })}</Action>
            )}
          </>
        )
      }
    >
      {found ? <Result state={state} since={since} /> : <Sentence />}
      {!found && (tries ? <Searching /> : <Bet />)}
    </Frame>
  )
}

function narrate({ block: { height, nonce, counts }, have }: HandmineSearchState) {
  if (counts)
    return {
      headline: tn('You found block {height}, after {n} try.', 'You found block {height}, after {n} tries.', nonce, {
        height,
      }),
      detail: t('Each node checks your work with a single hash. The block has reached {count} of 12 nodes.', {
        count: have.length,
      }),
    }
  if (nonce)
    return {
      headline: tn('{n} try, and no hash starts with 000 yet.', '{n} tries, and no hash starts with 000 yet.', nonce),
      detail: t('This search is called mining. Miners do it because the finder of a block earns new coins.'),
    }
  return {
    headline: t('Block {height} needs a hash that starts with 000.', { height }),
    detail: t('A hash is a fingerprint of the block. Nobody can predict it, so you have to try.'),
  }
}

function branchOf({ block: { height, counts }, have }: HandmineSearchState, amount: number): Branch {
  if (!counts) return { stones: [...stonesOf(0, height - 1, 'common'), { height, look: 'open' }], label: t('yours') }
  const stones = stonesOf(0, height, 'common', { [height]: t('you pay ben {amount}', { amount }) })
  return { stones, face: 'common', label: tn('{n} node', '{n} nodes', have.length) }
}

function Draft({ block, amount, change }: { block: HandmineBlock; amount: number; change?: (amount: number) => void }) {
  return (
    <div class={block.counts ? 'mine-block' : 'mine-block open'}>
      <b>{t('Block {height}', { height: block.height })}</b>
      <p>
        <small>{t('hash of block {height}', { height: block.height - 1 })}</small> <ShortHash hash={block.prev} />
      </p>
      <p>
        <small>{t('payment')}</small>{' '}
        <span>
          {rich('you pay ben {amount} CRN', {
            amount: change ? <AmountField amount={amount} change={change} /> : amount,
          })}
        </span>
      </p>
      <p>
        <small>{t('nonce: counts the tries')}</small> <b class="nonce">{formatNumber(block.nonce)}</b>
      </p>
    </div>
  )
}

function HashAndTarget({ hash, target }: { hash: string; target: string }) {
  const places = [0, 1, 2]
  return (
    <div class="mine-hash">
      <small>↓ {t('SHA-256, twice')}</small>
      <p>
        <b>{t('hash')}</b>
        {places.map((i) => (
          <i key={i} class={hash.startsWith('0'.repeat(i + 1)) ? 'zero' : ''}>
            {hash[i]}
          </i>
        ))}
        <span>{hash.slice(places.length)}</span>
      </p>
      <p class="target">
        <span>{t('target')}</span>
        {places.map((i) => (
          <span key={i}>{target[i]}</span>
        ))}
        <span>← {t('must start like this')}</span>
      </p>
    </div>
  )
}

function Searching() {
  return (
    <>
      <Outcome />
      <p class="soft">{t('The nonce means nothing: a miner changes it only to get another hash.')}</p>
      <p class="soft">{t('About one hash in 16 starts with 0, and one in 256 with 00.')}</p>
    </>
  )
}

function Result({ state, since }: { state: HandmineSearchState; since: number }) {
  const beliefs = beliefsOf(momentOf(state, since))
  return (
    <>
      <Outcome result={tn('{n} try', '{n} tries', state.block.nonce)} />
      <Learnt />
      <div class="lesson-network">
        <NetworkDiagram beliefs={beliefs} layout={lessonLayout(state.names, false)} you="you" mini />
      </div>
    </>
  )
}
