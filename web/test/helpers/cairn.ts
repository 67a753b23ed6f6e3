// Runs the cairn program. CAIRN is its path; the default is the one that `make build` writes.
import { execFile } from 'node:child_process'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { tempFolder } from './tempFolder'

export const cairnPath = process.env.CAIRN ?? fileURLToPath(new URL('../../../bin/cairn', import.meta.url))

/** Runs cairn and returns its standard output. Rejects if the exit code is not 0. */
export const cairn = async (...args: string[]): Promise<string> =>
  (await promisify(execFile)(cairnPath, args, { timeout: 90_000, maxBuffer: 1 << 28 })).stdout

/** Extracts the link to the lab's page from the output of `cairn lab up`. */
export const labLink = (output: string): string => /^the whole lab +(http:\S+token=\S+)$/m.exec(output)![1]

/** Returns the history hash that `cairn sim run` computes for a scenario's text, whatever the run's verdict. */
export async function historyHash(scenario: string, seed: number): Promise<string> {
  const file = join(tempFolder('sim'), 'saved.scenario')
  await writeFile(file, scenario)
  const output = await cairn('sim', 'run', file, '--seeds', String(seed), '--json').catch((e: { stdout?: string }) => {
    if (!e.stdout) throw e
    return e.stdout
  })
  return (JSON.parse(output) as { history_hash: string }).history_hash
}
