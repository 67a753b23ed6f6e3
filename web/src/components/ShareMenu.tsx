// The menu for copying a link to the run and for downloading its scenario.
import { useRef, useState } from 'preact/hooks'
import { useStore } from '../hooks/common'

function save(file: File): void {
  const link = document.createElement('a')
  link.href = URL.createObjectURL(file)
  link.download = file.name
  link.click()
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000)
}

export function ShareMenu() {
  const { source } = useStore()
  const box = useRef<HTMLDetailsElement>(null)
  const [message, setMessage] = useState('')
  const { share } = source
  if (!share) return null
  const done = (what: Promise<unknown>, words: string) =>
    void what.then(
      () => setMessage(words),
      (e: Error) => setMessage(e.message),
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
        <p role="status">{message}</p>
      </div>
    </details>
  )
}
