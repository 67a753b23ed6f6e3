// A form that checks and submits a signed transaction.
import { useState } from 'preact/hooks'
import { IdLink, Panel, TxFlow } from '../components/details'
import { Form } from '../components/Form'
import { useStore } from '../hooks/common'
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

function useSendForm() {
  const { source } = useStore()
  const [hex, setHex] = useState('')
  const [message, setMessage] = useState('')
  const [tx, setTx] = useState<Tx>()
  const [sent, setSent] = useState('')
  const raw = hex.replace(/\s+/g, '')
  const check = async () => {
    setSent('')
    try {
      setTx(await rpc<Tx>(source, 'decoderawtransaction', raw))
      const [t] = await rpc<RpcTried[]>(source, 'testmempoolaccept', [raw])
      setMessage(t.allowed ? 'The node would take it.' : `The node would refuse it: ${t['reject-reason']}.`)
    } catch (e) {
      setTx(undefined)
      setMessage((e as Error).message.split('\n')[0])
    }
  }
  const send = async () => {
    try {
      setSent(await rpc<string>(source, 'sendrawtransaction', raw))
      setMessage('Sent.')
    } catch (e) {
      setMessage((e as Error).message.split('\n')[0])
    }
  }
  const edit = (text: string) => {
    setHex(text)
    setTx(undefined)
    setMessage('')
  }
  return { hex, raw, tx, message, sent, edit, check, send }
}
