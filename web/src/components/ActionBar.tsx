// The buttons below the network diagram.
import { useRef } from 'preact/hooks'
import { useFocusRecovery } from '../hooks/common'
import { type Controls, type PendingPayment } from '../hooks/useControls'
import { isStopped, ownNodes, sidesOf, splitInHalves } from '../model/topology'
import type { Network } from '../sources/source'
import { t } from '../text/catalogue'
import { ErrorMessage } from './ErrorMessage'
import { ControlsNote } from './MomentNote'

export const canCutInTwo = (network: Network, faults = network.faults): boolean =>
  ownNodes(network).length > 1 && sidesOf(network, faults).length === 1

export const cutInTwo = (network: Network): string =>
  `cut ${splitInHalves(ownNodes(network).map((n) => n.name))
    .map((h) => h.join(' '))
    .join(' | ')}`

interface Props {
  network: Network
  controls: Controls
}

/** The buttons keep a fixed order. The class `strong` highlights the suggested next action. */
export function ActionBar(props: Props) {
  const { paying, error } = props.controls
  const row = useRef<HTMLDivElement>(null)
  useFocusRecovery(row)
  return (
    <div class="actions" ref={row} onClickCapture={useDoubleClickGuard()}>
      {paying ? <PaymentOptions {...props} paying={paying} /> : <Actions {...props} />}
      <ErrorMessage text={error} />
    </div>
  )
}

const doubleClick = { time: 800, distance: 8 } // in ms and pixels; generous, because some users click slowly

/** Returns a handler that stops the second click of a double click, which would hit the next button in that place. */
function useDoubleClickGuard(): (e: MouseEvent) => void {
  const last = useRef<MouseEvent | undefined>(undefined)
  return (e) => {
    if (e.detail === 0) return // a key has pressed the button
    const before = last.current
    const isSecond =
      before &&
      e.timeStamp - before.timeStamp < doubleClick.time &&
      Math.hypot(e.clientX - before.clientX, e.clientY - before.clientY) < doubleClick.distance
    if (isSecond) e.stopPropagation()
    else last.current = e
  }
}

function PaymentOptions({ network, controls, paying }: Props & { paying: PendingPayment }) {
  const { amount, setAmount, startPayment, cancelPayment } = controls
  return (
    <>
      {!paying.again && (
        <label>
          <span class="hidden">{t('Who pays')}</span>
          <select value={paying.from} onChange={(e) => startPayment(e.currentTarget.value)}>
            {ownNodes(network).map((n) => (
              <option key={n.name} disabled={isStopped(controls.faults ?? network.faults, n.name)}>
                {n.name}
              </option>
            ))}
          </select>
        </label>
      )}
      <label>
        <span class="hidden">{t('Amount in CRN')}</span>
        <select value={amount} onChange={(e) => setAmount(e.currentTarget.value)}>
          {['1', '2', '5', '9'].map((a) => (
            <option key={a} value={a}>
              {a} CRN
            </option>
          ))}
        </select>
      </label>
      <button key="cancel" onClick={cancelPayment}>
        {t('Cancel')}
      </button>
    </>
  )
}

function Actions({ network, controls: { faults, canPay, startPayment, run, error } }: Props) {
  const broken = (faults?.links.length ?? 0) > 0
  const byzantineNodes = Object.keys(faults?.behaviours ?? {})
  return (
    <>
      {canPay && (
        <button
          key="pay"
          class={!broken && byzantineNodes.length === 0 ? 'strong' : ''}
          aria-keyshortcuts="s"
          onClick={() => startPayment()}
        >
          <span class="desk">{t('Send a payment')}</span>
          <span class="phone">{t('Pay')}</span>
        </button>
      )}
      {canCutInTwo(network, faults) && (
        <button key="cut" aria-keyshortcuts="x" onClick={() => run(cutInTwo(network))}>
          <span class="desk">{t('Cut the network in two')}</span>
          <span class="phone">{t('Cut in two')}</span>
        </button>
      )}
      {broken && (
        <button key="heal" class="strong" aria-keyshortcuts="h" onClick={() => run('heal')}>
          {t('Heal all')}
        </button>
      )}
      {!broken && byzantineNodes.length > 0 && (
        <button key="honest" class="strong" onClick={() => run(...byzantineNodes.map((n) => `turn ${n} honest`))}>
          {byzantineNodes.length === 1 ? t('Make {node} honest', { node: byzantineNodes[0] }) : t('Make all honest')}
        </button>
      )}
      {!error && <ControlsNote />}
      {!error && <span class="soft desk">{t('or click any node or link')}</span>}
    </>
  )
}
