// What can be taken out of the page, and the list of keys and terms.
import { useRef, useState } from 'preact/hooks'
import { useStore } from './hooks'
import { terms } from './terms'

function save(file: File): void {
  const link = document.createElement('a')
  link.href = URL.createObjectURL(file)
  link.download = file.name
  link.click()
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000)
}

/** Only what the source can give is offered. */
export function Sharing() {
  const { source } = useStore()
  const box = useRef<HTMLDetailsElement>(null)
  const [said, setSaid] = useState('')
  const { share } = source
  if (!share) return null
  const done = (what: Promise<unknown>, words: string) =>
    void what.then(
      () => setSaid(words),
      (e: Error) => setSaid(e.message),
    )
  const copy = async () => navigator.clipboard.writeText(await share.link!())
  return (
    <details class="drop" ref={box} onKeyDown={(e) => e.key === 'Escape' && box.current?.removeAttribute('open')}>
      <summary>Share</summary>
      <div class="sheet">
        {share.link && <button onClick={() => done(copy(), 'Copied.')}>Copy link</button>}
        {share.scenario && <button onClick={() => done(share.scenario!().then(save), 'Saved.')}>Save scenario</button>}
        {share.recording && (
          <button onClick={() => done(share.recording!().then(save), 'Saved.')}>Save recording</button>
        )}
        <p role="status">{said}</p>
      </div>
    </details>
  )
}

const keys: [string, string][] = [
  ['s', 'send a payment'],
  ['x', 'cut the network in two'],
  ['h', 'heal all links'],
  ['w', 'watch the last block travel'],
  ['p', 'pause, or play the past'],
  ['l', 'back to live'],
  ['← →', 'in the tree: through time; in the network: from node to node'],
  ['+ −', 'in the tree: less and more time'],
  ['/', 'search'],
]

export function Help() {
  const { source } = useStore()
  const dialog = useRef<HTMLDialogElement>(null)
  const [on, setOn] = useState(localStorage.getItem('keys') !== 'off')
  const turn = () => {
    localStorage.setItem('keys', on ? 'off' : 'on')
    setOn(!on)
  }
  return (
    <>
      <button class="icon" aria-label="Keys and terms" onClick={() => dialog.current?.showModal()}>
        ?
      </button>
      <dialog
        ref={dialog}
        class="help"
        aria-label="Keys and terms"
        onClick={(e) => e.target === dialog.current && dialog.current?.close()}
      >
        <form method="dialog">
          <button class="bare close" aria-label="Close">
            ×
          </button>
        </form>
        <h2>Terms</h2>
        <dl>
          {terms.map(({ term, is }) => (
            <>
              <dt key={term}>{term}</dt>
              <dd key={is}>{is}</dd>
            </>
          ))}
        </dl>
        <h2>Keys</h2>
        <dl class="keys">
          {keys.slice(source.act ? 0 : 4).map(([k, d]) => (
            <>
              <dt key={k}>
                <kbd>{k}</kbd>
              </dt>
              <dd key={d}>{d}</dd>
            </>
          ))}
        </dl>
        {source.act && (
          <label>
            <input type="checkbox" checked={on} onChange={turn} /> Single letters act
          </label>
        )}
      </dialog>
    </>
  )
}
