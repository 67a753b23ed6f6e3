// Single-key shortcuts.
import { getSetting } from '../model/storage'
import { useWindowEvent } from './common'

/** Registers shortcuts. They are ignored in form fields, menus and dialogs. The user can disable the letters. */
export function useShortcuts(keys: { [key: string]: (e: KeyboardEvent) => unknown }): void {
  useWindowEvent('keydown', (e) => {
    const isCombination = (e.ctrlKey || e.metaKey || e.altKey) && !e.getModifierState('AltGraph')
    const isDisabled = /^[a-z]$/.test(e.key) && getSetting('keys') === 'off'
    const isElsewhere =
      (e.target as Element).closest('input, select, textarea, [role=dialog]') ?? document.querySelector('dialog[open]')
    if (!isCombination && !isDisabled && !isElsewhere) keys[e.key]?.(e)
  })
}
