// Draws the others' copy of four blocks, and below it the copy that the student forges.
import type { ComponentChildren } from 'preact'
import { Glyph } from '../../components/Face'
import type { HandmineBlock, HandmineForgeryState } from '../../sources/goTypes'
import { formatNumber, rich, t, tn } from '../../text/catalogue'
import { AmountField, firstAmount, ShortHash } from './mining'

interface Props {
  state: HandmineForgeryState
  amount: number
  change?: (amount: number) => void
}

export function Copies({ state: { payments, original, copy, height }, amount, change }: Props) {
  const changed = amount !== firstAmount
  const newer = height - original.at(-1)!.height
  const texts = payments.map((p, i) =>
    i ? t('{from} pays {to} {amount}', { ...p }) : t('you pay ben {amount}', { ...p }),
  )
  const own = rich('you pay ben {amount}', { amount: <AmountField amount={amount} change={change} /> })
  return (
    <div class="copies">
      <p>
        <Glyph face="common" /> <b>{t('The others’ copy')}</b>
        {newer > 0 && <b class="good">{tn('and {n} more', 'and {n} more', newer)} →</b>}
      </p>
      <ol class="originals">
        {original.map((b, i) => (
          <li key={b.height}>
            <span>
              <b>{b.height}</b> <span class="desk">{texts[i]}</span>
            </span>
            <ShortHash hash={b.hash} />
          </li>
        ))}
      </ol>
      <p>
        <Glyph face={changed ? 'rival' : 'common'} /> <b>{t('Your copy')}</b>
      </p>
      <ol class="forged">
        {copy.map((b, i) => (
          <CopiedBlock key={b.height} block={b} original={original[i]} parentCounts={copy[i - 1]?.counts ?? true}>
            {i ? texts[i] : own}
          </CopiedBlock>
        ))}
      </ol>
    </div>
  )
}

interface BlockProps {
  block: HandmineBlock
  original: HandmineBlock
  parentCounts: boolean
  children: ComponentChildren // the payment
}

function CopiedBlock({ block, original, parentCounts, children }: BlockProps) {
  const mined = block.nonce !== original.nonce
  const look = !block.counts ? 'broken' : block.hash === original.hash ? 'same' : 'changed'
  return (
    <li class={look}>
      <b>{t('Block {height}', { height: block.height })}</b>
      <p class={parentCounts ? '' : 'bad'}>
        <small>{t('hash of block {height}', { height: block.height - 1 })}</small> <ShortHash hash={block.prev} />
      </p>
      <p>
        <small class="desk">{t('payment')}</small> <span>{children}</span>
      </p>
      <p>
        <small>{t('nonce')}</small> <span class="nonce">{formatNumber(block.nonce)}</span>
      </p>
      <p class="own-hash">
        <small>{t('hash')}</small> <ShortHash hash={block.hash} />{' '}
        <b class="block-state">
          {block.counts ? '✓' : '✕'} {!block.counts ? t('broken') : mined ? t('mined again') : t('counts')}
        </b>
      </p>
      <svg class="desk" viewBox="0 0 36 172" aria-hidden="true">
        <path d="M0 169h8q9 0 9-9V17q0-9 9-9h8m-5-5l5 5l-5 5" />
      </svg>
    </li>
  )
}
