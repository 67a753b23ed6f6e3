// The dialog that lists the terms and the keyboard shortcuts.
import { useRef, useState } from 'preact/hooks'
import { useStore } from '../hooks/common'
import { useShortcuts } from '../hooks/useShortcuts'
import type { Face } from '../model/beliefs'
import { getSetting, setSetting } from '../model/storage'
import { t } from '../text/catalogue'
import { glossary } from './TextWithTerms'
import { Glyph } from './Face'

const shortcuts: [string, string][] = [
  ['s', t('send a payment')],
  ['x', t('cut the network in two')],
  ['h', t('heal all links')],
  ['w', t('watch the last block travel')],
  ['p', t('pause, or play the past')],
  ['l', t('back to live')],
  ['← →', t('in the tree: through time; in the network: from node to node')],
  ['+ −', t('in the tree: less and more time')],
  ['/', t('search')],
]

const faces: [Face, string][] = [
  ['common', t('on the common branch')],
  ['behind', t('the same, but behind')],
  ['rival', t('holds a rival branch or payment')],
  ['rival-behind', t('on a rival branch, but behind')],
  ['traitor', t('Byzantine: it shows both faces')],
  ['silent', t('stopped, or not heard from')],
]

const FaceList = () => (
  <ul class="faces">
    {faces.map(([face, meaning]) => (
      <li key={face}>
        <Glyph face={face} /> {meaning}
      </li>
    ))}
  </ul>
)

export function HelpDialog() {
  const { source } = useStore()
  const dialog = useRef<HTMLDialogElement>(null)
  const [on, setOn] = useState(getSetting('keys') !== 'off')
  const toggle = () => {
    setSetting('keys', on ? 'off' : 'on')
    setOn(!on)
  }
  const open = () => dialog.current?.showModal()
  useShortcuts({ '?': open })
  return (
    <>
      <button class="icon" aria-keyshortcuts="?" aria-label={t('Keys and terms')} onClick={open}>
        ?
      </button>
      <dialog
        ref={dialog}
        class="help"
        aria-label={t('Keys and terms')}
        onClick={(e) => e.target === dialog.current && dialog.current?.close()}
      >
        <button class="bare close" aria-label={t('Close')} onClick={() => dialog.current?.close()}>
          ×
        </button>

        <h2>{t('A node looks like what it believes')}</h2>
        <FaceList />
        <h2>{t('Terms')}</h2>
        <dl>
          {glossary.map(({ names: [term], definition }) => (
            <>
              <dt key={term}>{term}</dt>
              <dd key={definition}>{definition}</dd>
            </>
          ))}
        </dl>
        <h2>{source.exercises ? t('Keys in Play') : t('Keys')}</h2>
        <dl class="keys">
          {shortcuts.slice(source.applyEvent ? 0 : 4).map(([k, d]) => (
            <>
              <dt key={k}>
                <kbd>{k}</kbd>
              </dt>
              <dd key={d}>{d}</dd>
            </>
          ))}
        </dl>
        {source.applyEvent && (
          <label>
            <input type="checkbox" checked={on} onChange={toggle} /> {t('Single letters act')}
          </label>
        )}
      </dialog>
    </>
  )
}
