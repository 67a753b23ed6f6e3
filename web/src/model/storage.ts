// Browser storage. Any access can throw, for example in a sandboxed frame or if the user blocks site data.

type Setting = 'look' | 'keys' | 'student'

const settings = new Map<Setting, string>()
const separator = '\ncairn\n' // ends the name that an embedding page gave to the frame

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
  const json = attempt(() => sessionStorage.getItem(key)) ?? window.name.split(`${separator}${key}\n`)[1]
  return attempt(() => JSON.parse(json) as T | null) ?? undefined
}

/**
 * Stores a value until the tab is closed. If storage is denied, it appends the value to the window's name, which holds
 * one value at a time. Unlike history.state, the name survives the reload of a sandboxed frame.
 */
export function saveSession(key: string, value: object | null): void {
  const json = JSON.stringify(value)
  try {
    sessionStorage.setItem(key, json)
  } catch {
    const [name] = window.name.split(separator)
    window.name = value ? `${name}${separator}${key}\n${json}` : name
  }
}

function attempt<T>(f: () => T): T | undefined {
  try {
    return f()
  } catch {
    return undefined
  }
}
