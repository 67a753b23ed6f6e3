// The simulator, a WebAssembly module that cmd/cairntab builds: the little that it needs of a system, and its
// functions. It works in workers and in Node.js.

/** What a paused simulator consists of. Loading it returns to the moment at which it was saved. */
export interface Moment {
  memory?: Uint8Array<ArrayBuffer> // only until it is compressed
  packed: Uint8Array<ArrayBuffer>[]
  size: number // of the memory in bytes
  registers: unknown[]
}

const pageSize = 65_536
const chunk = 2 ** 20 // bytes to compress without a break
const failed = 8 // WASI's error code for a file that is not open

/** Runs the simulator of a compiled module. */
export class Engine {
  private instance!: WebAssembly.Instance
  private printed = ''

  private constructor(private readonly module: WebAssembly.Module) {}

  static async start(module: WebAssembly.Module): Promise<Engine> {
    const engine = new Engine(module)
    engine.instance = await engine.instantiate()
    engine.call('_initialize')
    return engine
  }

  private instantiate(): Promise<WebAssembly.Instance> {
    return WebAssembly.instantiate(this.module, { wasi_snapshot_preview1: this.system() })
  }

  private get memory(): WebAssembly.Memory {
    return this.instance.exports.memory as WebAssembly.Memory
  }

  private bytes(at: number, size: number): Uint8Array {
    return new Uint8Array(this.memory.buffer, at, size)
  }

  /** The system calls of Go's runtime. There are no files, arguments or real time: only the garbage collector reads the clock. */
  private system(): { [name: string]: (...args: number[]) => number } {
    const view = () => new DataView(this.memory.buffer)
    const none = () => 0
    const noFile = () => failed
    return {
      clock_time_get: (_clock, _precision, at) => (
        view().setBigInt64(at, BigInt(Math.round(performance.now() * 1e6)), true),
        0
      ),
      random_get: (at, size) => (this.bytes(at, size).fill(7), 0), // seeds of hash tables
      args_sizes_get: (count, size) => (view().setUint32(count, 0, true), view().setUint32(size, 0, true), 0),
      environ_sizes_get: (count, size) => (view().setUint32(count, 0, true), view().setUint32(size, 0, true), 0),
      poll_oneoff: (_in, _out, _count, events) => (view().setUint32(events, 0, true), 0),
      fd_write: (_file, list, count, written) => {
        let all = 0
        for (let i = 0; i < count; i++) {
          const [at, size] = [view().getUint32(list + 8 * i, true), view().getUint32(list + 8 * i + 4, true)]
          this.printed = (this.printed + new TextDecoder().decode(this.bytes(at, size))).slice(-2000)
          all += size
        }
        view().setUint32(written, all, true)
        return 0
      },
      proc_exit: (code) => {
        throw new Error(`the simulator ended with code ${code}: ${this.printed}`)
      },
      args_get: none,
      environ_get: none,
      sched_yield: none,
      fd_close: none,
      fd_fdstat_get: none,
      fd_fdstat_set_flags: none,
      fd_prestat_get: noFile,
      fd_prestat_dir_name: noFile,
      fd_read: noFile,
    }
  }

  private call(name: string, ...args: (number | bigint)[]): unknown {
    return (this.instance.exports[name] as (...args: (number | bigint)[]) => unknown)(...args)
  }

  /** Calls a function of the simulator, with a text if it reads one. The result is decoded JSON; an error is thrown. */
  ask<T>(name: string, text?: string, ...args: (number | bigint)[]): T {
    if (text !== undefined) {
      const raw = new TextEncoder().encode(text)
      this.bytes((this.call('room', raw.length) as number) >>> 0, raw.length).set(raw)
    }
    const packed = BigInt.asUintN(64, this.call(name, ...args) as bigint)
    const result = JSON.parse(
      new TextDecoder().decode(this.bytes(Number(packed >> 32n), Number(packed & 0xffffffffn))),
    ) as T & { error?: string }
    if (result?.error) throw new Error(result.error)
    return result
  }

  private registers(): WebAssembly.Global[] {
    const { exports } = this.instance
    const list: WebAssembly.Global[] = []
    for (let i = 0; exports[`g${i}`]; i++) list.push(exports[`g${i}`] as WebAssembly.Global)
    return list
  }

  /** Copies the simulator. */
  save(): Moment {
    const memory = new Uint8Array(this.memory.buffer).slice()
    return { memory, packed: [], size: memory.length, registers: this.registers().map((r) => r.value as unknown) }
  }

  /** Returns to a moment. The old memory cannot shrink, so there is a new one. */
  async load(moment: Moment): Promise<void> {
    const instance = await this.instantiate()
    const memory = instance.exports.memory as WebAssembly.Memory
    memory.grow(Math.max(0, (moment.size - memory.buffer.byteLength) / pageSize))
    const all = new Uint8Array(memory.buffer)
    if (moment.memory) all.set(moment.memory)
    else {
      let at = 0
      const write = (part: Uint8Array): void => {
        all.set(part, at)
        at += part.length
      }
      await through(moment.packed, new DecompressionStream('deflate-raw')).pipeTo(new WritableStream({ write }))
    }
    this.instance = instance
    this.registers().forEach((r, i) => {
      r.value = moment.registers[i]
    })
  }

  /** The size of the memory in bytes. */
  size(): number {
    return this.memory.buffer.byteLength
  }
}

/** Compresses a moment to about a sixth of its size. In the breaks, the simulator can go on. */
export async function pack(moment: Moment): Promise<void> {
  const stream = new CompressionStream('deflate-raw')
  const packed: Moment['packed'] = []
  const done = stream.readable.pipeTo(
    new WritableStream({
      write: (part) => {
        packed.push(part)
      },
    }),
  )
  const writer = stream.writable.getWriter()
  const memory = moment.memory!
  for (let at = 0; at < memory.length; at += chunk) {
    await writer.write(memory.subarray(at, at + chunk))
    await new Promise((next) => setTimeout(next))
  }
  await writer.close()
  await done
  Object.assign(moment, { memory: undefined, packed })
  free([memory])
}

/** Frees memory at once. Browsers before 2024 wait for their garbage collector. */
export const free = (list: Uint8Array<ArrayBuffer>[]): void => list.forEach(({ buffer }) => buffer.transfer?.(0))

export const through = (
  data: BlobPart[],
  stream: CompressionStream | DecompressionStream,
): ReadableStream<Uint8Array<ArrayBuffer>> => new Blob(data).stream().pipeThrough(stream)

export function bytes(base64: string): Uint8Array<ArrayBuffer> {
  const text = atob(base64)
  const list = new Uint8Array(text.length)
  for (let i = 0; i < list.length; i++) list[i] = text.charCodeAt(i)
  return list
}

/** The simulator, packed with gzip; in base64 if it is a string. */
export type Program = string | ArrayBuffer | Uint8Array<ArrayBuffer>

/** Unpacks and compiles the simulator. */
export function compile(packed: Program): Promise<WebAssembly.Module> {
  const program = through([typeof packed === 'string' ? bytes(packed) : packed], new DecompressionStream('gzip'))
  return WebAssembly.compileStreaming(new Response(program, { headers: { 'Content-Type': 'application/wasm' } }))
}
