// A dialog for editing the simulated network's scenario and restarting it.
import { useEffect, useRef, useState } from 'preact/hooks'
import { load, store } from '../model/storage'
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

interface Draft {
  text: string
  seed: number
}

/** Returns the editor's contents, and a function that changes them. They last until the tab is closed. */
function useDraft(edit: ScenarioEditing): [Draft, (change: Partial<Draft>) => void] {
  const key = `scenario ${location.pathname}${location.search}`
  const [draft, set] = useState(() => load<Draft>('sessionStorage', key) ?? { text: edit.text(), seed: edit.seed() })
  const update = (change: Partial<Draft>) => {
    const changed = { ...draft, ...change }
    store('sessionStorage', key, changed)
    set(changed)
  }
  return [draft, update]
}

function EditorForm({ edit, close }: { edit: ScenarioEditing; close: () => void }) {
  const [draft, update] = useDraft(edit)
  const { text, seed } = draft
  const [{ errors, warnings, seed: statedSeed }, setDiagnostics] = useState<Diagnostics>({ errors: [], warnings: [] })
  const [failure, setFailure] = useState<{ draft: Draft; message: string }>()
  // The diagnostics describe a wrong text better, because they have its lines.
  const error = failure?.draft === draft && errors.length === 0 && failure.message
  const field = useRef<HTMLTextAreaElement>(null)
  useEffect(() => {
    const fail = ({ message }: Error) => setFailure({ draft, message })
    const timer = setTimeout(() => void edit.check(draft.text).then(setDiagnostics, fail), checkDelay)
    return () => clearTimeout(timer)
  }, [edit, draft])
  const start = () => void edit.start(text, seed).then(close, ({ message }: Error) => setFailure({ draft, message }))
  return (
    <Form onSubmit={start}>
      <header>
        <ScenarioPicker edit={edit} text={text} onPick={(text) => update({ text })} />
        <SeedField seed={seed} stated={statedSeed} onInput={(seed) => update({ seed })} />
      </header>
      <textarea
        ref={field}
        aria-label="Text of the scenario"
        spellcheck={false}
        rows={16}
        value={text}
        onInput={(e) => update({ text: e.currentTarget.value })}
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
          Close
        </button>
      </footer>
    </Form>
  )
}

/** The field for the seed. If the scenario states a seed, the field only shows that. */
function SeedField({ seed, stated, onInput }: { seed: number; stated?: number; onInput: (seed: number) => void }) {
  return (
    <label>
      {stated === undefined ? 'Random seed' : 'Seed in the text'}{' '}
      <input
        type="number"
        min="0"
        max={Number.MAX_SAFE_INTEGER}
        step="1"
        required
        disabled={stated !== undefined}
        value={stated ?? seed}
        onInput={(e) => onInput(Number(e.currentTarget.value))}
      />
    </label>
  )
}

interface PickerProps {
  edit: ScenarioEditing
  text: string // in the editor
  onPick: (text: string) => void
}

/** Offers other scenarios. It asks first if they would replace a text that it does not offer. */
function ScenarioPicker({ edit, text, onPick }: PickerProps) {
  const [pending, setPending] = useState<{ title: string; text: string }>()
  const select = useRef<HTMLSelectElement>(null)
  const [builtins, setBuiltins] = useState<{ name: string; title: string; text: string }[]>([])
  useEffect(() => {
    void edit.builtins().then(setBuiltins, () => {})
  }, [edit])
  const list = [{ name: 'running', title: 'The running scenario', text: edit.text() }, ...builtins]
  const pick = (name: string) => {
    const found = list.find((s) => s.name === name)
    const isTyped = text.trim() !== '' && list.every((s) => s.text.trim() !== text.trim())
    setPending(isTyped ? found : undefined)
    if (found && !isTyped) onPick(found.text)
  }
  const answer = (yes: boolean) => {
    if (yes) onPick(pending!.text)
    setPending(undefined)
    select.current!.focus()
  }
  return (
    <>
      <label>
        Scenario{' '}
        <select ref={select} value="" onChange={(e) => pick(e.currentTarget.value)}>
          <option value="">choose another…</option>
          {list.map((s) => (
            <option key={s.name} value={s.name}>
              {s.title}
            </option>
          ))}
        </select>
      </label>
      {pending && (
        <p role="alert">
          <b>Replace your text with “{pending.title}”?</b>{' '}
          <button type="button" onClick={() => answer(false)}>
            No
          </button>{' '}
          <button type="button" onClick={() => answer(true)}>
            Yes
          </button>
        </p>
      )}
    </>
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
