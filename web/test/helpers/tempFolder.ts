import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** Creates a folder that is removed when the process exits, and so after every other cleanup. */
export function tempFolder(name: string): string {
  const folder = mkdtempSync(join(tmpdir(), `cairn-${name}-`))
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }))
  return folder
}
