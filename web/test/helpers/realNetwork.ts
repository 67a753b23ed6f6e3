// Real nodes that a test pays through, cuts off and restarts. All are peers of the first one, which is called home.
import { mkdtempSync } from 'node:fs'
import { copyFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { RpcConvergenceInfo } from '../../src/sources/goTypes'
import { cairn } from './cairn'
import { RealNode, until } from './realNode'
import { tempFolder } from './tempFolder'

const wallets = ['savings', 'rewards', 'shop'] as const
type Wallet = (typeof wallets)[number]

/** The files that all networks of a test share. */
export interface Templates {
  folder: string
  addresses: Record<Wallet, string>
  network: string[] // the flags that select it
}

/** Creates wallets, and a network whose blocks are as easy as those of regtest, but whose nodes state hash rates. */
export async function createTemplates(): Promise<Templates> {
  const folder = tempFolder('templates')
  const node = new RealNode('regtest', folder)
  await node.start()
  const rules = await node.rpc<object>('getnetworkparams').finally(() => node.stop())
  const file = join(folder, 'easy.json')
  await writeFile(file, JSON.stringify({ ...rules, name: 'easy', on_demand: false, spacing: 1, half_life: 1_000_000 }))
  const network = ['--network-file', file]
  const addresses = { savings: '', rewards: '', shop: '' }
  for (const name of wallets) {
    const output = await cairn(
      'wallet',
      'create',
      '--no-passphrase',
      '--json',
      '--wallet',
      join(folder, name),
      ...network,
    )
    addresses[name] = (JSON.parse(output) as { address: string }).address
  }
  return { folder, addresses, network }
}

export class RealNetwork {
  readonly folder: string
  readonly nodes: RealNode[]
  readonly home: RealNode
  readonly payments: string[] = []
  readonly story: string[] = []
  private off = new Set<RealNode>()
  private rejections: { node: RealNode; block: string }[] = []

  constructor(
    private readonly templates: Templates,
    names: string[],
  ) {
    this.folder = mkdtempSync(join(templates.folder, 'nodes-'))
    this.nodes = ['home', ...names].map((name) => new RealNode(name, this.folder, templates.network))
    this.home = this.nodes[0]
  }

  /** Starts the nodes. The savings get a single coin, so two payments that are signed together are rivals. */
  async start(): Promise<void> {
    for (const name of wallets) await copyFile(join(this.templates.folder, name), join(this.folder, name))
    await Promise.all(this.nodes.map((n) => n.start()))
    await this.home.rpc('generatetoaddress', 1, this.templates.addresses.savings)
    await this.mine(this.home, 1)
  }

  async stop(): Promise<void> {
    await Promise.all(this.nodes.map((n) => n.stop()))
  }

  /** Returns home, and the peers that it can hear. */
  heard(): RealNode[] {
    return this.nodes.filter((n) => n === this.home || !(this.off.has(n) || this.off.has(this.home)))
  }

  async mine(node: RealNode, blocks: number, wallet: Wallet = 'shop'): Promise<void> {
    this.story.push(`${node.name} mines ${blocks}`)
    for (let left = blocks; left > 0; left -= 1000)
      await node.rpc('generatetoaddress', Math.min(left, 1000), this.templates.addresses[wallet])
    await this.rest()
  }

  /** Signs a payment for each node, and then submits them. A node may refuse a rival. */
  async pay(nodes: RealNode[], wallet: Wallet = 'savings', amount = '0.5'): Promise<void> {
    const signed = []
    for (const node of nodes) {
      const flags = ['--wallet', join(this.folder, wallet), '--memo', `${node.name} ${this.story.length}`]
      const output = await node.run('send', this.templates.addresses.shop, amount, '--sign-only', '--json', ...flags)
      signed.push({ node, hex: (JSON.parse(output) as { hex: string }).hex })
    }
    for (const { node, hex } of signed) {
      const id = await node.attempt<string>('sendrawtransaction', hex)
      this.story.push(`${node.name} ${id ? `sends ${id.slice(-8)}` : 'refuses a payment'} from the ${wallet}`)
      if (id) this.payments.push(id)
    }
  }

  async spendReward(node: RealNode): Promise<void> {
    await this.mine(node, 2, 'rewards')
    await this.pay([node], 'rewards', '--all')
  }

  async cut(node: RealNode): Promise<void> {
    this.story.push(`${node.name} is cut off`)
    this.off.add(node)
    await node.rpc('setnetworkactive', false)
    await this.rest()
  }

  /** Lets a node reject its tip. It is still heard, but no longer follows the others. */
  async stick(node: RealNode): Promise<void> {
    this.story.push(`${node.name} rejects its tip`)
    const block = await node.tip()
    this.rejections.push({ node, block })
    await node.rpc('invalidateblock', block)
    await this.rest()
  }

  /** Lets all nodes give up home's last blocks for good, so that the height falls. It keeps the savings. */
  async fall(blocks: number): Promise<void> {
    const height = Math.max(3, (await this.home.height()) + 1 - blocks)
    this.story.push(`all reject block ${height}`)
    const block = await this.home.rpc<string>('getblockhash', height)
    for (const node of this.nodes) await node.attempt('invalidateblock', block)
    await this.rest()
  }

  /** `meanwhile` is called while the node is down. */
  async restart(node: RealNode, meanwhile?: () => Promise<void>): Promise<void> {
    this.story.push(`${node.name} restarts`)
    await node.stop('SIGINT')
    await meanwhile?.()
    await node.start()
    await node.rpc('setnetworkactive', !this.off.has(node))
    await this.rest()
  }

  async suspend(node: RealNode, meanwhile: () => Promise<void>): Promise<void> {
    this.story.push(`${node.name} is suspended`)
    await node.suspend(meanwhile)
    await this.rest()
  }

  /** Ends all cuts and rejections. `meanwhile` is called repeatedly while the nodes catch up. */
  async repair(meanwhile?: () => Promise<void>): Promise<void> {
    this.story.push('all is repaired')
    for (const { node, block } of this.rejections.splice(0)) await node.rpc('reconsiderblock', block)
    for (const node of this.off) await node.rpc('setnetworkactive', true)
    this.off.clear()
    await this.rest(meanwhile)
  }

  /** Waits until home knows the tips of the peers that it can hear, and none of them has blocks to fetch. */
  private rest(meanwhile?: () => Promise<void>): Promise<void> {
    const { home } = this
    return until(async () => {
      await meanwhile?.()
      const { self, peers } = await home.rpc<RpcConvergenceInfo>('getconvergence')
      for (const node of this.nodes.slice(1)) {
        const { connected = false, tip } = peers.find((p) => p.peer === node.id) ?? {}
        const isHeard = this.heard().includes(node)
        if (isHeard && !connected) await home.dial(node)
        if (isHeard !== connected) return `${node.name} is ${connected ? 'still' : 'not'} connected`
        if (!isHeard) continue
        if (tip !== (await node.tip())) return `home lacks the tip of ${node.name}`
        if (tip === self.tip) continue
        if ((await this.lags(node, home)) || (await this.lags(home, node))) return `home and ${node.name} still sync`
      }
      return self.tip === (await home.tip()) ? '' : 'home still moves'
    })
  }

  private async lags(node: RealNode, other: RealNode): Promise<boolean> {
    for (const r of this.rejections) if (r.node === node && (await other.follows(r.block))) return false
    return (await node.height()) < (await other.height())
  }
}

/** Reports whether two of the nodes are on different branches. */
export async function areForked(nodes: RealNode[]): Promise<boolean> {
  for (const [i, a] of nodes.entries())
    for (const b of nodes.slice(0, i))
      if (!(await a.follows(await b.tip())) && !(await b.follows(await a.tip()))) return true
  return false
}
