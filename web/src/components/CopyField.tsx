// Copying text, with fallbacks for pages that have no access to the clipboard.
import { useEffect, useRef, useState } from 'preact/hooks'
import { t } from '../text/catalogue'

/** Copies text to the clipboard, and reports whether that worked. */
export async function copyText(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text)
    return true
  } catch {
    // The Clipboard API is missing over plain HTTP, and denied in most frames. The older API often still works.
    const onCopy = (e: ClipboardEvent) => {
      e.clipboardData?.setData('text/plain', text)
      e.preventDefault()
    }
    document.addEventListener('copy', onCopy)
    const copied = document.execCommand('copy')
    document.removeEventListener('copy', onCopy)
    return copied
  }
}

interface Props {
  label: string
  text: string
  strong?: boolean // highlights the button
}

/** A read-only field with a Copy button. If copying fails, it selects the text for the user to copy. */
export function CopyField({ label, text, strong }: Props) {
  const [message, setMessage] = useState('')
  const row = useRef<HTMLParagraphElement>(null)
  // On a phone, the field may appear below the visible area.
  useEffect(() => void row.current?.scrollIntoView({ block: 'nearest' }), [])
  const copy = async () => {
    row.current?.querySelector<HTMLInputElement>('input, textarea')?.select()
    setMessage((await copyText(text)) ? t('Copied.') : t('Copy the selected text.'))
  }
  const field = { readOnly: true, value: text, onFocus: (e: Event) => (e.target as HTMLInputElement).select() }
  return (
    <p class="copy-field" ref={row}>
      <label>
        {label} {text.includes('\n') ? <textarea rows={4} {...field} /> : <input {...field} />}
      </label>{' '}
      <button type="button" class={strong ? 'strong' : ''} onClick={() => void copy()}>
        {t('Copy')}
      </button>{' '}
      <span role="status">{message}</span>
    </p>
  )
}
