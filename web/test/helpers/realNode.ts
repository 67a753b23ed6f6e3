// A real node on loopback, which mines only on request.
import assert from 'node:assert/strict'
import { spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { readFile, rm } from 'node:fs/promises'
import { request } from 'node:http'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import { encodeCall, resultOf, type Reply } from '../../src/sources/jsonRpc'
import { RpcError, type RpcCall } from '../../src/sources/source'
import { patience } from './browser'
import { cairn, cairnPath } from './cairn'

/** Polls, less and less often, until `obstacle` returns ''. Otherwise it fails with the last result. */
export async function until(obstacle: () => Promise<string>, limit = patience): Promise<void> {
  const end = Date.now() + limit
  for (let pause = 50; ; pause = Math.min(2 * pause, 1000)) {
    const isLast = Date.now() > end
    const found = await obstacle()
    if (!found) return
    assert.ok(!isLast, found)
    await setTimeout(pause)
  }
}

/** Calls a running node. */
export class NodeClient {
  private url = ''
  private cookie = ''

  constructor(readonly name: string) {}

  /** `address` is HOST:PORT, and `dir` the node's data directory. */
  async connect(address: string, dir: string): Promise<void> {
    this.url = `http://${address}/`
    this.cookie = (await readFile(join(dir, '.cookie'), 'utf8')).trim()
  }

  /** As Source.call. */
  async call(calls: RpcCall[]): Promise<unknown[]> {
    const sent = request(this.url, { method: 'POST', auth: this.cookie })
    const [answer] = await once(sent.end(JSON.stringify(calls.map(encodeCall))), 'response')
    return ((await json(answer)) as Reply[]).map(resultOf)
  }

  async rpc<T>(...call: RpcCall): Promise<T> {
    const [answer] = await this.call([call])
    if (answer instanceof RpcError) throw answer
    return answer as T
  }

  /** Like rpc, but returns undefined if the node refuses the call. */
  async attempt<T>(...call: RpcCall): Promise<T | undefined> {
    const [answer] = await this.call([call])
    return answer instanceof RpcError ? undefined : (answer as T)
  }

  tip(): Promise<string> {
    return this.rpc('getbestblockhash')
  }

  height(): Promise<number> {
    return this.rpc('getblockcount')
  }

  /** Reports whether a block is on the node's best chain. */
  async follows(block: string): Promise<boolean> {
    return ((await this.attempt<{ confirmations: number }>('getblockheader', block))?.confirmations ?? 0) > 0
  }
}

export class RealNode extends NodeClient {
  id = ''
  private multiaddr = ''
  private link = ''
  private process?: ChildProcess
  private readonly dir: string

  /** `network` are the flags that select the network. */
  constructor(
    name: string,
    folder: string,
    private readonly network = ['--network', 'regtest'],
  ) {
    super(name)
    this.dir = join(folder, name)
  }

  async start(): Promise<void> {
    this.link = ''
    await rm(join(this.dir, 'rpc.addr'), { force: true })
    const flags = ['--name', this.name, '--discover', 'none', '--listen', '127.0.0.1:0', '--rpc', '127.0.0.1:0']
    const child = spawn(cairnPath, ['node', '--data-dir', this.dir, ...this.network, ...flags], {
      env: { ...process.env, GOMAXPROCS: '1' },
      stdio: ['ignore', 'ignore', 'pipe'],
    })
    this.process = child
    let log = ''
    child.stderr.on('data', (text) => (log = (log + text).slice(-2000)))
    await until(() => {
      assert.equal(child.exitCode, null, log)
      return this.readAddresses().then(() => '', String)
    })
  }

  private async readAddresses(): Promise<void> {
    await this.connect((await readFile(join(this.dir, 'rpc.addr'), 'utf8')).trim(), this.dir)
    const { listen } = await this.rpc<{ listen: string[] }>('getnetworkinfo')
    this.multiaddr = listen.find((address) => address.includes('/tcp/'))!
    this.id = this.multiaddr.split('/').at(-1)!
  }

  async stop(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    if (this.process?.kill(signal)) await once(this.process, 'exit')
  }

  /** Calls `meanwhile` while the node's process is suspended. */
  async suspend(meanwhile: () => Promise<void>): Promise<void> {
    this.process!.kill('SIGSTOP')
    await meanwhile().finally(() => this.process!.kill('SIGCONT'))
  }

  /** Runs a command on this node. */
  run(...args: string[]): Promise<string> {
    return cairn(...args, '--data-dir', this.dir, ...this.network)
  }

  async pageLink(): Promise<string> {
    this.link ||= /http:\S+token=\w+/.exec(await this.run('status'))![0]
    return this.link
  }

  async dial(other: RealNode): Promise<void> {
    await this.attempt('addnode', other.multiaddr, 'onetry')
  }
}
