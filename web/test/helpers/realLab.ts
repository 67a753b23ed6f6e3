// A lab of real nodes, which mine only on request.
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { cairn, labLink } from './cairn'
import { NodeClient, until } from './realNode'
import { tempFolder } from './tempFolder'

interface State {
  pid: number
  nodes: { name: string; rpc: string; data_dir: string; address: string }[]
}

export class RealLab {
  readonly nodes: NodeClient[]
  readonly payments: string[] = []
  readonly story: string[] = []
  link = ''
  private state?: State
  private stopped = new Set<NodeClient>()
  private readonly dir = join(tempFolder('lab'), 'lab')

  /** `flags` are those of `lab up` for the first start. */
  constructor(
    private readonly flags: string[] = [],
    size = 3,
  ) {
    this.nodes = Array.from({ length: size }, (_, i) => new NodeClient(`node${i + 1}`))
  }

  /** Starts the lab, or continues it after `down`. A low hash rate makes the blocks cheap. */
  async up(): Promise<void> {
    this.story.push(this.state ? 'the lab continues' : 'the lab starts')
    const first = ['--nodes', String(this.nodes.length), '--hashrate', '3k', ...this.flags]
    this.link = labLink(await this.run('up', '--detach', ...(this.state ? ['--continue'] : first)))
    this.stopped.clear()
    await this.takeOver(this.nodes)
  }

  async down(): Promise<void> {
    this.story.push('the lab ends')
    await this.run('down')
  }

  /** Calls `meanwhile` while the lab's own process is suspended. Its nodes keep running. */
  async suspend(meanwhile: () => Promise<void>): Promise<void> {
    this.story.push('the lab is suspended')
    const { pid } = this.state!
    process.kill(pid, 'SIGSTOP')
    await meanwhile().finally(() => process.kill(pid, 'SIGCONT'))
  }

  running(): NodeClient[] {
    return this.nodes.filter((n) => !this.stopped.has(n))
  }

  /** Returns the address to which a node's rewards and the payments to it go. */
  address(node: NodeClient): string {
    return this.state!.nodes.find((n) => n.name === node.name)!.address
  }

  async stop(node: NodeClient, how: 'stop' | 'kill' = 'stop'): Promise<void> {
    await this.apply(how, node.name)
    this.stopped.add(node)
  }

  /** Starts some nodes. `startNode` can do so in another way than by the command. */
  async start(nodes: NodeClient[], startNode = (name: string) => this.apply('start', name)): Promise<void> {
    for (const node of nodes) {
      await startNode(node.name)
      this.stopped.delete(node)
    }
    await this.takeOver(nodes)
  }

  /** Wipes a node. That restarts it with its miner, which must be stopped again. */
  async wipe(node: NodeClient): Promise<void> {
    await this.apply('wipe', node.name)
    await this.takeOver([node])
  }

  /** Wipes all nodes at once, and with them all payments. */
  async wipeAll(): Promise<void> {
    await this.apply('wipe', 'all')
    this.payments.length = 0
    await this.takeOver(this.nodes)
  }

  status(): Promise<string> {
    return this.run('status')
  }

  async apply(...event: string[]): Promise<void> {
    this.story.push(event.join(' '))
    await this.run(...event)
  }

  /** Pays from a node's wallet, with the coins that `via` knows of. */
  async pay(from: NodeClient, to: NodeClient, via = from): Promise<void> {
    const id = (await this.run('send', '--quiet', '--from', from.name, '--to', to.name, '--via', via.name)).trim()
    this.story.push(`${from.name} sends ${id.slice(-8)} via ${via.name}`)
    this.payments.push(id)
  }

  async mine(node: NodeClient, blocks: number): Promise<void> {
    this.story.push(`${node.name} mines ${blocks}`)
    await node.rpc('generatetoaddress', blocks, this.address(node))
  }

  /** Mines a block that outweighs any tie, and waits until all running nodes have it. */
  async agree(): Promise<void> {
    const heights = await Promise.all(this.running().map((n) => n.height()))
    const miner = this.running()[heights.indexOf(Math.max(...heights))]
    await this.mine(miner, 1)
    await until(async () => {
      const tips = await Promise.all(this.running().map((n) => n.tip()))
      return new Set(tips).size === 1 ? '' : 'the nodes still sync'
    })
  }

  /** Connects to nodes that have just started, and stops their miners. */
  private async takeOver(nodes: NodeClient[]): Promise<void> {
    this.state = JSON.parse(await readFile(join(this.dir, 'lab.json'), 'utf8')) as State
    for (const node of nodes) {
      const { rpc, data_dir } = this.state.nodes.find((n) => n.name === node.name)!
      await node.connect(rpc, data_dir)
      await cairn('mine', 'stop', '--data-dir', data_dir)
    }
    await this.agree()
  }

  private run(...args: string[]): Promise<string> {
    return cairn('lab', ...args, '--dir', this.dir)
  }
}
