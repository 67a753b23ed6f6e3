// Browser storage. Any access can throw, for example in a sandboxed frame or if the user blocks site data.

type Setting = 'look' | 'keys' | 'student'

const settings = new Map<Setting, string>()

/** Returns a setting, or '' if it has not been set. */
export function getSetting(key: Setting): string {
  return settings.get(key) ?? attempt(() => localStorage.getItem(key)) ?? ''
}

/** Stores a setting. If storage is denied, the setting lasts until the page is closed. */
export function setSetting(key: Setting, value: string): void {
  settings.set(key, value)
  attempt(() => localStorage.setItem(key, value))
}

/** Returns the value that `saveSession` stored in this tab. */
export function loadSession<T>(key: string): T | undefined {
  const json = attempt(() => sessionStorage.getItem(key)) ?? (history.state as Record<string, string> | null)?.[key]
  return attempt(() => JSON.parse(json!) as T | null) ?? undefined
}

/**
 * Stores a value until the tab is closed. If storage is denied, it uses the current history entry, which survives a
 * reload of this page, but not of a page that embeds it.
 */
export function saveSession(key: string, value: object | null): void {
  const json = JSON.stringify(value)
  try {
    sessionStorage.setItem(key, json)
  } catch {
    attempt(() => history.replaceState({ [key]: json }, ''))
  }
}

function attempt<T>(f: () => T): T | undefined {
  try {
    return f()
  } catch {
    return undefined
  }
}
