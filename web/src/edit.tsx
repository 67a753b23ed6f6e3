// The scenario of a simulated network, to be changed and started again.
import { useEffect, useRef, useState } from 'preact/hooks'
import type { Edit, Problem } from './source'

const settle = 250 // ms after the last key, before the text is checked

export function Editor({ edit }: { edit: Edit }) {
  const box = useRef<HTMLDialogElement>(null)
  const [open, setOpen] = useState(false)
  return (
    <>
      <button class="bare" onClick={() => setOpen(true)}>
        Edit
      </button>
      <dialog class="editor" ref={box} aria-label="Scenario" onClose={() => setOpen(false)}>
        {open && <Form edit={edit} show={() => box.current?.showModal()} close={() => box.current?.close()} />}
      </dialog>
    </>
  )
}

function Form({ edit, show, close }: { edit: Edit; show: () => void; close: () => void }) {
  const [text, setText] = useState(edit.text())
  const [seed, setSeed] = useState(edit.seed())
  const [{ errors, warnings }, setFound] = useState<{ errors: Problem[]; warnings: Problem[] }>({
    errors: [],
    warnings: [],
  })
  const [list, setList] = useState<{ name: string; title: string; text: string }[]>([])
  const [trouble, setTrouble] = useState('')
  const field = useRef<HTMLTextAreaElement>(null)
  useEffect(() => {
    show()
    void edit.builtins().then(setList, () => {})
  }, [])
  useEffect(() => {
    const timer = setTimeout(() => void edit.check(text).then(setFound, (e: Error) => setTrouble(e.message)), settle)
    return () => clearTimeout(timer)
  }, [text])
  const start = (e: Event) => {
    e.preventDefault()
    edit.start(text, seed).then(close, (e: Error) => setTrouble(e.message))
  }
  const jump = ({ line }: Problem) => {
    const lines = text.split('\n')
    const at = lines.slice(0, line - 1).reduce((sum, l) => sum + l.length + 1, 0)
    field.current?.focus()
    field.current?.setSelectionRange(at, at + (lines[line - 1] ?? '').length)
  }
  return (
    <form onSubmit={start}>
      <header>
        <label>
          Scenario{' '}
          <select value="" onChange={(e) => setText(list.find((s) => s.name === e.currentTarget.value)?.text ?? text)}>
            <option value="">choose another…</option>
            {list.map((s) => (
              <option key={s.name} value={s.name}>
                {s.title}
              </option>
            ))}
          </select>
        </label>
        <label>
          Random seed{' '}
          <input
            type="number"
            min="0"
            step="1"
            required
            value={seed}
            onInput={(e) => setSeed(Number(e.currentTarget.value))}
          />
        </label>
      </header>
      <textarea
        ref={field}
        aria-label="Text of the scenario"
        spellcheck={false}
        rows={16}
        value={text}
        onInput={(e) => setText(e.currentTarget.value)}
      />
      <ul class="problems" role="status">
        {trouble && <li class="wrong">{trouble}</li>}
        {errors.map((p) => (
          <li key={`e${p.line}`} class="wrong">
            <button type="button" class="bare" onClick={() => jump(p)}>
              line {p.line}
            </button>
            : {p.text}
          </li>
        ))}
        {warnings.map((p) => (
          <li key={`w${p.line}${p.text}`}>
            <button type="button" class="bare" onClick={() => jump(p)}>
              line {p.line}
            </button>
            : {p.text}
          </li>
        ))}
      </ul>
      <footer>
        <button type="submit" class="strong" disabled={errors.length > 0}>
          Start
        </button>{' '}
        <button type="button" onClick={close}>
          Cancel
        </button>
      </footer>
    </form>
  )
}
