// A dialog for editing the simulated network's scenario and restarting it.
import { useEffect, useRef, useState } from 'preact/hooks'
import type { Diagnostic, Diagnostics, ScenarioEditing } from '../sources/source'
import { t } from '../text/catalogue'
import { Form } from './Form'

const checkDelay = 250 // debounce delay for validating the text, in ms

export function ScenarioEditor({ edit }: { edit: ScenarioEditing }) {
  const box = useRef<HTMLDialogElement>(null)
  const [open, setOpen] = useState(false)
  useEffect(() => {
    if (open) box.current?.showModal()
  }, [open])
  return (
    <>
      <button class="bare" onClick={() => setOpen(true)}>
        {t('Edit')}
      </button>
      <dialog class="editor" ref={box} lang="en" dir="ltr" aria-label="Scenario" onClose={() => setOpen(false)}>
        {open && <EditorForm edit={edit} close={() => box.current?.close()} />}
      </dialog>
    </>
  )
}

function EditorForm({ edit, close }: { edit: ScenarioEditing; close: () => void }) {
  const [text, setText] = useState(edit.text())
  const [seed, setSeed] = useState(edit.seed())
  const [{ errors, warnings }, setDiagnostics] = useState<Diagnostics>({ errors: [], warnings: [] })
  const [error, setError] = useState('')
  const field = useRef<HTMLTextAreaElement>(null)
  useEffect(() => {
    const check = () => void edit.check(text).then(setDiagnostics, (e: Error) => setError(e.message))
    const timer = setTimeout(check, checkDelay)
    return () => clearTimeout(timer)
  }, [edit, text])
  const start = () => void edit.start(text, seed).then(close, (e: Error) => setError(e.message))
  return (
    <Form onSubmit={start}>
      <header>
        <BuiltinPicker edit={edit} onPick={setText} />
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
        {error && <li class="wrong">{error}</li>}
        {errors.map((p) => (
          <Problem key={`e${p.line}`} problem={p} class="wrong" field={field} />
        ))}
        {warnings.map((p) => (
          <Problem key={`w${p.line}${p.text}`} problem={p} field={field} />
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
    </Form>
  )
}

function BuiltinPicker({ edit, onPick }: { edit: ScenarioEditing; onPick: (text: string) => void }) {
  const [list, setList] = useState<{ name: string; title: string; text: string }[]>([])
  useEffect(() => {
    void edit.builtins().then(setList, () => {})
  }, [edit])
  const pick = (name: string) => {
    const found = list.find((s) => s.name === name)
    if (found) onPick(found.text)
  }
  return (
    <label>
      Scenario{' '}
      <select value="" onChange={(e) => pick(e.currentTarget.value)}>
        <option value="">choose another…</option>
        {list.map((s) => (
          <option key={s.name} value={s.name}>
            {s.title}
          </option>
        ))}
      </select>
    </label>
  )
}

interface ProblemProps {
  problem: Diagnostic
  class?: string
  field: { current: HTMLTextAreaElement | null }
}

/** Shows an error or warning, with a button that selects its line in the text field. */
function Problem({ problem: { line, text }, class: kind, field }: ProblemProps) {
  const select = () => {
    const lines = field.current?.value.split('\n') ?? []
    const at = lines.slice(0, line - 1).reduce((sum, l) => sum + l.length + 1, 0)
    field.current?.focus()
    field.current?.setSelectionRange(at, at + (lines[line - 1] ?? '').length)
  }
  return (
    <li class={kind}>
      <button type="button" class="bare" onClick={select}>
        line {line}
      </button>
      : {text}
    </li>
  )
}
