// The closing question of chapter 1: a hash must start with other digits.
import { t, tn } from '../../text/catalogue'
import { ClosingFrame, useClosingRuns } from './Closing'
import { SearchTally } from './Tally'

export function MineClosing() {
  const { variant, scores, ended, tallied } = useClosingRuns()
  const prefix = variant.prefix!
  const mean = Math.round(scores.reduce((sum, s) => sum + s.counts[0], 0) / scores.length)
  return (
    <ClosingFrame
      brief={t('Suppose that a hash had to start with “{prefix}”, instead of 000.', { prefix })}
      hint={t('Each place of a hash is one of 16 signs: 0 to 9, or a to f.')}
      seen={ended && tn('The 20 searches took {n} try on average.', 'The 20 searches took {n} tries on average.', mean)}
      why={t('Zeros are not special. Each place that must fit makes the search 16 times as long: 16, 256, 4096.')}
      stage={
        <div class="case">
          <p class="prefix">
            {[...prefix].map((sign, i) => (
              <i key={i}>{sign}</i>
            ))}
            <span aria-hidden="true">? ? ? ? …</span>
          </p>
          {tallied && <SearchTally scores={scores} />}
        </div>
      }
    />
  )
}
