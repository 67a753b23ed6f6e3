import type { Status } from './summary'

/** A box that shows whether an answer was right. A text beside it must say the same. */
export const Tick = ({ status }: { status: Status }) => (
  <span class={`tile-tick ${status}`} aria-hidden="true">
    {status === 'right' ? '✓' : status === 'wrong' && '✕'}
  </span>
)
