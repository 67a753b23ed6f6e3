// Formats numbers, amounts, times and IDs for display.
import type { Traffic } from '../sources/rpcTypes'
import { formatNumber, language, t, tn } from './catalogue'

export { formatNumber }

/** Shortens an ID as the CLI does. It keeps the end, because block IDs begin with zeros. */
export const shortId = (id: string): string => '…' + id.slice(-8)

/** Replaces the point of a formatted number with the language's decimal mark. */
const localised = (number: string | number): string => String(number).replace('.', formatNumber(0.5)[1])

/** Rounds a number to some significant digits. Unlike toPrecision, it never writes an exponent. */
export const formatSignificant = (n: number, digits: number): string =>
  localised(n.toLocaleString('en', { maximumSignificantDigits: digits, useGrouping: false }))

/** Counts things in English. Texts that are translated use `tn` instead. */
export const plural = (n: number, one: string, many: string): string => `${formatNumber(n)} ${n === 1 ? one : many}`

export const capitalise = (text: string): string => text[0].toUpperCase() + text.slice(1)

/** Turns a message of the program, which has neither a capital nor a full stop, into a sentence. */
export const sentence = (message: string): string => `${capitalise(message)}.`

export function formatDuration(ms: number): string {
  const s = Math.max(0, ms) / 1000
  if (s > 0 && s < 0.1) return `${formatSignificant(s * 1000, 2)} ms`
  if (s < 10) return `${localised(s.toFixed(1))} s`
  if (s < 100) return `${Math.round(s)} s`
  if (s < 6000) return `${Math.round(s / 60)} min`
  if (s < 172_800) return `${localised((s / 3600).toFixed(1))} h`
  return tn('{n} day', '{n} days', Math.round(s / 86_400))
}

/** Times are formatted relative to this time (ms since 1970). If it is 0, they are formatted as time of day. */
export let timeOrigin = 0

export function setTimeOrigin(time: number): void {
  timeOrigin = time
}

function sinceStart(ms: number): string {
  const s = Math.abs(Math.round((ms - timeOrigin) / 1000))
  const parts = [Math.floor(s / 3600), Math.floor(s / 60) % 60, s % 60]
  return (
    (ms - timeOrigin < -500 ? '−' : '') +
    (s < 3600 ? parts.slice(1) : parts).map((n, i) => (i ? String(n).padStart(2, '0') : n)).join(':')
  )
}

export const formatTime = (ms: number): string =>
  timeOrigin ? sinceStart(ms) : new Date(ms).toLocaleTimeString('en-GB')

/** Formats the offset of a time zone, given in minutes east of UTC. */
function formatZone(minutes: number): string {
  if (minutes === 0) return 'UTC'
  const twoDigits = (n: number) => String(Math.floor(n)).padStart(2, '0')
  const size = Math.abs(minutes)
  return `${minutes < 0 ? '-' : '+'}${twoDigits(size / 60)}:${twoDigits(size % 60)}`
}

/** Formats a local date and time as the CLI does, such as `2027-01-02 16:22:04 +01:00`. */
export function formatDateTime(ms: number): string {
  if (timeOrigin) return sinceStart(ms)
  const offset = -new Date(ms).getTimezoneOffset()
  const [date, time] = new Date(ms + offset * 60_000).toISOString().split(/[T.]/)
  return `${date} ${time} ${formatZone(offset)}`
}

/** Formats an amount in full. A number has 15 reliable digits, so the last decimals of a huge amount are rounded. */
export function formatCoins(n: number): string {
  const decimals = n < 2 ** 26 ? 8 : 15 - n.toFixed(0).length // below this, a number tells all grains apart
  const rounded = n.toFixed(decimals)
  return `${decimals < 8 && Number(rounded) !== n ? '≈ ' : ''}${rounded.replace(/\.?0+$/, '')} CRN`
}

/** Formats an amount rounded to four decimals, or to two from 100 CRN upwards. A small one is not rounded. */
export const formatAmount = (n: number): string =>
  Math.abs(n) < 0.01 ? localised(formatCoins(n)) : `${formatNumber(Number(n.toFixed(n < 100 ? 4 : 2)))} CRN`

/** Formats the lower limit of an amount, rounded down to three significant digits. */
export function formatLeastAmount(n: number): string {
  const grains = String(Math.round(n * 1e8))
  const least = Number(grains.slice(0, 3).padEnd(grains.length, '0')) / 1e8
  return `≥ ${least < 100 ? formatCoins(least) : formatAmount(least)}`
}

/** The unit of all fee rates that users see. The flag `--fee-rate` has it too. */
export const feeRateUnit = 'grains per 1000 bytes'

/** Returns the rate of a fee in CRN, rounded down. Show it without separators, so that `--fee-rate` accepts it. */
export const feeRate = (fee: number, bytes: number): number => Math.floor((Math.round(fee * 1e8) * 1000) / bytes)

export function formatHashRate(hashes: number): string {
  const units = ['', 'k', 'M', 'G', 'T']
  let [n, unit] = [Math.round(hashes), 0]
  for (; n >= 999.5 && unit < units.length - 1; unit++) n /= 1000 // 999.5 would be rounded to four digits
  return `${formatSignificant(n, 3)} ${units[unit]}H/s`
}

export function formatBytes(n: number): string {
  if (n < 1000) return `${n} B`
  return n < 1e6 ? `${(n / 1e3).toFixed(1)} kB` : `${(n / 1e6).toFixed(1)} MB`
}

/** Formats a probability as a percentage. Of one that is below `least`, it says only that. */
export function formatProbability(p: number, least: number): string {
  const percent = (p: number) => `${formatSignificant(Math.min(1, p) * 100, 2)} %`
  return p < least ? `<${percent(least)}` : percent(p)
}

/** Formats a probability as a percentage, showing tiny values as "<0.001 %". */
export const formatRisk = (p: number): string => formatProbability(p, 0.00001)

/** Returns a node's name for display. The lesson calls the student's node "you". */
export const formatName = (name: string): string => (name === 'you' ? t('you') : name)

const lists = new Intl.ListFormat(language === 'en' ? 'en-GB' : language)

export const formatList = (words: string[]): string => lists.format(words)

/** Like formatList, but returns the words and the text between them separately. */
export const listParts = (words: string[]): string[] => lists.formatToParts(words).map((part) => part.value)

export const formatDepth = (d: number | null | undefined): string =>
  d == null ? '?' : d < 0 ? '−1' : d === Infinity ? '✓' : String(d)

export const maxWideColumns = 3 // more columns have no room for long numbers

/** Formats a depth for one of several columns, in thousands if necessary. */
export function formatColumnDepth(d: number | null | undefined, columns: number): string {
  const text = formatDepth(d)
  return columns > maxWideColumns && text.length > 3 ? `${text.slice(0, -3)}k` : text
}

/** Describes a known depth as the label of a bar or line, such as "3 deep". */
export function formatDepthState(d: number): string {
  if (d < 0) return t('excluded')
  if (d === Infinity) return `✓ ${t('final')}`
  return d === 0 ? t('waiting') : tn('{n} deep', '{n} deep', d)
}

/** Sums up a node's payments in the words of the terminal. Only a single node counts them, so this is not translated. */
export const describeTraffic = ({ waiting, confirming, confirmed }: Traffic): string =>
  `In all: ${formatNumber(waiting)} waiting, ${formatNumber(confirming)} on their way, ${formatNumber(confirmed)} confirmed on all nodes`

/** Formats a whole percentage, or returns '' if it is unknown. */
export const formatShare = (percent: number | undefined): string => (percent === undefined ? '' : `${percent} %`)
