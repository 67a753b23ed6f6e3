// Drives a lab of real nodes through the split that the pictures show.
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { cairn } from '../../test/helpers/cairn'

/** Runs a program, and returns its standard output. */
export const run = async (program: string, ...args: string[]) => (await promisify(execFile)(program, args)).stdout

export class Lab {
  constructor(readonly dir: string) {}

  /** Runs a subcommand of `cairn lab`. */
  run(...args: string[]): Promise<string> {
    return cairn('lab', ...args, '--dir', this.dir)
  }

  query(node: string, ...args: string[]): Promise<string> {
    return cairn(...args, '--data-dir', join(this.dir, node))
  }

  async height(node: string): Promise<number> {
    return Number(await this.query(node, 'rpc', 'getblockcount'))
  }

  async reach(node: string, height: number): Promise<void> {
    await this.query(node, 'rpc', 'waitforblockheight', String(height))
  }

  /** Spends node1's coin on both sides of a cut: at node1, and at `other`. Only one coin is this large. */
  async spendTwice(other: string): Promise<void> {
    await this.run('send', '9000', '--from', 'node1', '--to', 'node2')
    await this.run('send', '9000', '--from', 'node1', '--to', other, '--via', other)
  }

  /** Waits until each of the nodes has gained that many blocks. */
  async grow(blocks: number, ...nodes: string[]): Promise<void> {
    await Promise.all(nodes.map(async (node) => this.reach(node, (await this.height(node)) + blocks)))
  }
}
