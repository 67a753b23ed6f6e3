// A form that checks and submits a signed transaction.
import { useState } from 'preact/hooks'
import { IdLink, Panel, TxFlow } from '../components/details'
import { Form } from '../components/Form'
import { useStore } from '../hooks/common'
import { useScopedState } from '../hooks/useScopedState'
import type { RpcTried } from '../sources/goTypes'
import type { Tx } from '../sources/rpcTypes'
import { rpc } from '../sources/source'

export function SendPage() {
  const { hex, raw, tx, message, sent, edit, check, send } = useSendForm()
  return (
    <Panel
      title="Send a signed payment"
      note="The node holds no keys. Build and sign elsewhere (cairn send --sign-only prints the hex), and paste it here."
    >
      <Form onSubmit={() => void check()}>
        <label for="raw">transaction in hex</label>
        <textarea
          id="raw"
          rows={6}
          spellcheck={false}
          autocomplete="off"
          value={hex}
          onInput={(e) => edit(e.currentTarget.value)}
        />
        <p class="buttons">
          <button type="submit" disabled={!raw}>
            check
          </button>
          <button type="button" class="strong" disabled={!tx} onClick={() => void send()}>
            send
          </button>
        </p>
      </Form>
      <p role="status">
        {message} {sent && <IdLink to="payment" id={sent} />}
      </p>
      {tx && <TxFlow tx={tx} />}
    </Panel>
  )
}

/** What the node has said about the transaction in the form. */
interface Outcome {
  message?: string
  tx?: Tx
  sent?: string // its ID
}

function useSendForm() {
  const { source } = useStore()
  const [hex, edit] = useState('')
  const raw = hex.replace(/\s+/g, '')
  const [outcome, setOutcome] = useScopedState<Outcome>(() => raw)
  const reason = (e: unknown) => (e as Error).message.split('\n')[0]
  const check = async () => {
    try {
      const tx = await rpc<Tx>(source, 'decoderawtransaction', raw)
      const [t] = await rpc<RpcTried[]>(source, 'testmempoolaccept', [raw])
      setOutcome({
        tx,
        message: t.allowed ? 'The node would take it.' : `The node would refuse it: ${t['reject-reason']}.`,
      })
    } catch (e) {
      setOutcome({ message: reason(e) })
    }
  }
  const send = async () => {
    try {
      setOutcome({ ...outcome, sent: await rpc<string>(source, 'sendrawtransaction', raw), message: 'Sent.' })
    } catch (e) {
      setOutcome({ ...outcome, message: reason(e) })
    }
  }
  return { hex, raw, ...outcome, edit, check, send }
}
