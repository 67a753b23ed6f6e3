// The button that switches between the light and the dark theme.
import { useEffect, useState } from 'preact/hooks'
import { useStore } from '../hooks/common'
import { getSetting, setSetting } from '../model/storage'
import { t } from '../text/catalogue'
import { clearColourCache } from './colour'

export function ThemeToggle() {
  const store = useStore()
  const [theme, set] = useState(getSetting('look'))
  useEffect(() => {
    if (theme) document.documentElement.dataset.look = theme
    else delete document.documentElement.dataset.look
    clearColourCache()
    store.notify()
  }, [store, theme])
  const dark = theme ? theme === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches
  const toggle = () => {
    const to = dark ? 'light' : 'dark'
    setSetting('look', to)
    set(to)
  }
  return (
    <button class="theme" onClick={toggle} aria-label={dark ? t('Use light colours') : t('Use dark colours')}>
      {dark ? '☀' : '☾'}
    </button>
  )
}
