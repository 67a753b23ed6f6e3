// The menu for copying a link to the run and for downloading its scenario.
import { useRef } from 'preact/hooks'
import { useStore } from '../hooks/common'
import { useScopedState } from '../hooks/useScopedState'
import { t } from '../text/catalogue'
import { CopyField, copyText } from './CopyField'
import { saveFile } from './saveFile'

const localLink = t(
  'Copied. The link names a file on this computer. Others must add its part from "?" to their own copy.',
)

export function ShareMenu() {
  const store = useStore()
  const { source, view } = store
  const box = useRef<HTMLDetailsElement>(null)
  const [message, setMessage] = useScopedState<string>(() => store.restarts)
  const [fallback, setFallback] = useScopedState<{ label: string; text: string }>(() => store.restarts) // for copying by hand
  const { share } = source
  if (!share) return null
  const run = (action: () => Promise<void>) => () => {
    setMessage('')
    setFallback(undefined)
    action().catch((e: Error) => setMessage(e.message))
  }
  const copyLink = async () => {
    const text = await share.link!(view.at === 'live' ? undefined : view.at)
    if (await copyText(text)) setMessage(location.protocol === 'file:' ? localLink : t('Copied.'))
    else setFallback({ label: t('Copy this link'), text })
  }
  const download = async (file: File) => {
    if (saveFile(file)) setMessage(t('Saved.'))
    else setFallback({ label: t('If no download starts, copy this text'), text: await file.text() })
  }
  return (
    <details class="drop" ref={box} onKeyDown={(e) => e.key === 'Escape' && box.current?.removeAttribute('open')}>
      <summary>{t('Share')}</summary>
      <div class="sheet">
        {share.link && <button onClick={run(copyLink)}>{t('Copy link')}</button>}
        {share.scenario && <button onClick={run(() => share.scenario!().then(download))}>{t('Save scenario')}</button>}
        {fallback && <CopyField {...fallback} />}
        <p role="status">{message}</p>
      </div>
    </details>
  )
}
