// Wraps the simulator's WebAssembly module: provides minimal WASI imports, calls its exports, and takes snapshots. It
// runs in workers and in Node.js.

/** A copy of the simulator's memory and globals, from which it can be restored. */
export interface Snapshot {
  memory?: Uint8Array<ArrayBuffer> // the uncompressed copy; removed once `compressed` is complete
  compressed: Uint8Array<ArrayBuffer>[]
  size: number // size of the uncompressed memory, in bytes
  registers: unknown[]
}

const pageSize = 65_536
const chunkSize = 2 ** 20 // bytes to compress before yielding to the event loop
const badFileDescriptor = 8 // WASI's EBADF

/** An instance of the simulator. */
export class Engine {
  private instance!: WebAssembly.Instance
  private output = ''

  private constructor(private readonly module: WebAssembly.Module) {}

  static async start(module: WebAssembly.Module): Promise<Engine> {
    const engine = new Engine(module)
    engine.instance = await engine.instantiate()
    engine.call('_initialize')
    return engine
  }

  private instantiate(): Promise<WebAssembly.Instance> {
    return WebAssembly.instantiate(this.module, { wasi_snapshot_preview1: this.wasiImports() })
  }

  private get memory(): WebAssembly.Memory {
    return this.instance.exports.memory as WebAssembly.Memory
  }

  private bytes(at: number, size: number): Uint8Array {
    return new Uint8Array(this.memory.buffer, at, size)
  }

  /**
   * Returns the WASI functions that Go's runtime imports. There are no files or arguments. Only the garbage collector
   * reads the real clock.
   */
  private wasiImports(): { [name: string]: (...args: number[]) => number } {
    const view = () => new DataView(this.memory.buffer)
    const none = () => 0
    const noFile = () => badFileDescriptor
    return {
      clock_time_get: (_clock, _precision, at) => (
        view().setBigInt64(at, BigInt(Math.round(performance.now() * 1e6)), true),
        0
      ),
      random_get: (at, size) => (this.bytes(at, size).fill(7), 0), // only seeds Go's maps
      args_sizes_get: (count, size) => (view().setUint32(count, 0, true), view().setUint32(size, 0, true), 0),
      environ_sizes_get: (count, size) => (view().setUint32(count, 0, true), view().setUint32(size, 0, true), 0),
      poll_oneoff: (_in, _out, _count, events) => (view().setUint32(events, 0, true), 0),
      fd_write: (_file, list, count, written) => {
        let all = 0
        for (let i = 0; i < count; i++) {
          const [at, size] = [view().getUint32(list + 8 * i, true), view().getUint32(list + 8 * i + 4, true)]
          this.output = (this.output + new TextDecoder().decode(this.bytes(at, size))).slice(-2000)
          all += size
        }
        view().setUint32(written, all, true)
        return 0
      },
      proc_exit: (code) => {
        throw new Error(`the simulator ended with code ${code}: ${this.output}`)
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

  /**
   * Calls an export of the simulator, and returns its decoded JSON result or throws its error. `text` is first copied
   * into the simulator's input buffer.
   */
  callJson<T>(name: string, text?: string, ...args: (number | bigint)[]): T {
    if (text !== undefined) {
      const raw = new TextEncoder().encode(text)
      this.bytes((this.call('alloc', raw.length) as number) >>> 0, raw.length).set(raw)
    }
    const pointerAndSize = BigInt.asUintN(64, this.call(name, ...args) as bigint)
    const result = JSON.parse(
      new TextDecoder().decode(this.bytes(Number(pointerAndSize >> 32n), Number(pointerAndSize & 0xffffffffn))),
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

  snapshot(): Snapshot {
    const memory = new Uint8Array(this.memory.buffer).slice()
    return { memory, compressed: [], size: memory.length, registers: this.registers().map((r) => r.value as unknown) }
  }

  /** Restores a snapshot into a new instance, because WebAssembly memory cannot shrink. */
  async restore(snapshot: Snapshot): Promise<void> {
    const instance = await this.instantiate()
    const memory = instance.exports.memory as WebAssembly.Memory
    memory.grow(Math.max(0, (snapshot.size - memory.buffer.byteLength) / pageSize))
    const all = new Uint8Array(memory.buffer)
    if (snapshot.memory) all.set(snapshot.memory)
    else {
      let at = 0
      const write = (part: Uint8Array): void => {
        all.set(part, at)
        at += part.length
      }
      await pipeBytes(snapshot.compressed, new DecompressionStream('deflate-raw')).pipeTo(new WritableStream({ write }))
    }
    this.instance = instance
    this.registers().forEach((r, i) => {
      r.value = snapshot.registers[i]
    })
  }

  /** Returns the size of the simulator's memory in bytes. */
  size(): number {
    return this.memory.buffer.byteLength
  }
}

/** Compresses a snapshot to about a sixth of its size. It yields between chunks, so that the simulation continues. */
export async function compressSnapshot(snapshot: Snapshot): Promise<void> {
  const stream = new CompressionStream('deflate-raw')
  const compressed: Snapshot['compressed'] = []
  const done = stream.readable.pipeTo(
    new WritableStream({
      write: (part) => {
        compressed.push(part)
      },
    }),
  )
  const writer = stream.writable.getWriter()
  const memory = snapshot.memory!
  for (let at = 0; at < memory.length; at += chunkSize) {
    await writer.write(memory.subarray(at, at + chunkSize))
    await new Promise((next) => setTimeout(next))
  }
  await writer.close()
  await done
  Object.assign(snapshot, { memory: undefined, compressed })
  free([memory])
}

/** Releases buffers immediately. In browsers without ArrayBuffer.transfer, they are left to the garbage collector. */
export const free = (list: Uint8Array<ArrayBuffer>[]): void => list.forEach(({ buffer }) => buffer.transfer?.(0))

export const pipeBytes = (
  data: BlobPart[],
  stream: CompressionStream | DecompressionStream,
): ReadableStream<Uint8Array<ArrayBuffer>> => new Blob(data).stream().pipeThrough(stream)

export function decodeBase64(base64: string): Uint8Array<ArrayBuffer> {
  const text = atob(base64)
  const list = new Uint8Array(text.length)
  for (let i = 0; i < list.length; i++) list[i] = text.charCodeAt(i)
  return list
}

/** The gzipped WebAssembly module, as bytes or as a base64 string. */
export type Program = string | ArrayBuffer | Uint8Array<ArrayBuffer>

/** Decompresses and compiles the simulator. */
export async function compile(compressed: Program): Promise<WebAssembly.Module> {
  try {
    const bytes = typeof compressed === 'string' ? decodeBase64(compressed) : compressed
    const program = pipeBytes([bytes], new DecompressionStream('gzip'))
    return await WebAssembly.compileStreaming(
      new Response(program, { headers: { 'Content-Type': 'application/wasm' } }),
    )
  } catch (cause) {
    throw new Error(
      cause instanceof WebAssembly.CompileError
        ? 'the browser or the site does not allow its WebAssembly code. Download network.html, and open it in a current browser.'
        : 'the simulator is incomplete or damaged. Download the page again, or upload it to the server again.',
      { cause },
    )
  }
}
