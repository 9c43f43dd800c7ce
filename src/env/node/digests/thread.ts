// The code of a hashing thread. It receives batches of bytes, and replies to each with the digests of the messages that ended in it.

/**
 * A batch of steps. Its memory is transferred to the thread and returned with the reply. Shared memory is not used, because V8 copies to
 * and from it five times more slowly.
 */
export interface Batch {
  readonly steps: readonly Step[]
  readonly memory: ArrayBuffer
}
export interface BatchReply {
  readonly ended: readonly DigestResult[]
  readonly memory: ArrayBuffer
}
/** One step of a message. For `bytes`, the next bytes are at [from, to) of the batch's memory. */
export type Step =
  | readonly [what: 'begin', id: number, withSha256: boolean]
  | readonly [what: 'bytes', id: number, from: number, to: number]
  | readonly [what: 'end' | 'drop', id: number]
/** The digests of a message, in hexadecimal. */
type DigestResult = readonly [id: number, md5: string, sha256: string | undefined]

/**
 * The thread runs this function's source text, so that bundles need no separate file for it. It must not refer to anything else in this
 * module. Its `workerData` is `assembly/md5.ts` in base64.
 */
export function hashInThread(): void {
  interface Md5Module {
    readonly memory: { readonly buffer: ArrayBuffer }
    ofOne(length: number): void
    ofEight(length: number): void
  }
  type Layout = Record<'SINES' | 'STATE' | 'DATA' | 'LANE_BYTES' | 'LANE_STRIDE', { readonly value: number }>
  interface Message {
    readonly state: Uint32Array
    readonly sha256: import('node:crypto').Hash | undefined
    /** The bytes not yet hashed. Between batches this is less than a block. */
    queue: Uint8Array[]
    queued: number
    /** The length of the message, without MD5's padding. */
    length: number
    hashed: number
  }
  interface Wasm {
    readonly Module: new (bytes: Uint8Array) => object
    readonly Instance: new (module: object) => { readonly exports: Md5Module & Layout }
  }
  const BLOCK = 64
  const LANES = 8

  const { createHash } = globalThis.process.getBuiltinModule('node:crypto')
  const { parentPort, workerData } = globalThis.process.getBuiltinModule('node:worker_threads')
  const { Module, Instance } = (globalThis as unknown as { WebAssembly: Wasm }).WebAssembly
  const md5 = new Instance(new Module(Uint8Array.from(atob(workerData), (letter) => letter.charCodeAt(0)))).exports
  const memory = new Uint8Array(md5.memory.buffer)
  const states = new Uint32Array(memory.buffer, md5.STATE.value, 4 * LANES)
  const sines = new Uint32Array(memory.buffer, md5.SINES.value, 4 * 64)
  for (let n = 0; n < 64; n++) sines.fill(Math.floor(Math.abs(Math.sin(n + 1)) * 2 ** 32), 4 * n, 4 * n + 4)
  const [data, laneBytes, stride] = [md5.DATA.value, md5.LANE_BYTES.value, md5.LANE_STRIDE.value]
  const messages = new Map<number, Message>()

  function add(message: Message, bytes: Uint8Array): void {
    message.queue.push(bytes)
    message.queued += bytes.length
  }

  function pad(message: Message): void {
    const padding = new Uint8Array(BLOCK - ((message.length + 8) % BLOCK) + 8)
    padding[0] = 0x80
    new DataView(padding.buffer).setBigUint64(padding.length - 8, 8n * BigInt(message.length), true)
    add(message, padding)
  }

  /** Moves a message's next bytes to this offset in the module's memory. */
  function take(message: Message, to: number, length: number): void {
    for (let at = 0; at < length; ) {
      const first = message.queue[0] as Uint8Array
      const part = first.subarray(0, length - at)
      memory.set(part, to + at)
      at += part.length
      if (part.length === first.length) message.queue.shift()
      else message.queue[0] = first.subarray(part.length)
    }
    message.queued -= length
  }

  /**
   * Hashes the same number of blocks of each message, as many as are available and fit. SHA-256 reads them while they are in the CPU cache.
   */
  function hashSome(some: readonly Message[]): void {
    const length = Math.min(laneBytes, ...some.map(({ queued }) => queued - (queued % BLOCK)))
    for (const [lane, message] of some.entries()) {
      const at = data + lane * stride
      take(message, at, length)
      message.sha256?.update(memory.subarray(at, at + Math.max(0, Math.min(length, message.length - message.hashed))))
      message.hashed += length
      for (let word = 0; word < 4; word++) states[LANES * word + lane] = message.state[word] as number
    }
    if (some.length === 1) md5.ofOne(length)
    else md5.ofEight(length)
    for (const [lane, { state }] of some.entries()) for (let word = 0; word < 4; word++) state[word] = states[LANES * word + lane] as number
  }

  function hashAll(touched: readonly Message[]): void {
    for (let left = touched; ; ) {
      // The longest first, so that lanes stay full to the end.
      left = left.filter(({ queued }) => queued >= BLOCK).sort((a, b) => b.queued - a.queued)
      if (left.length === 0) break
      hashSome(left.slice(0, LANES))
    }
    // Copy the remainders, because the batch's memory is about to be transferred back.
    for (const message of touched) message.queue = message.queue.map((bytes) => bytes.slice())
  }

  function ended(id: number): DigestResult {
    const { state, sha256 } = messages.get(id) as Message
    messages.delete(id)
    const hex = Array.from(new Uint8Array(state.buffer), (byte) => byte.toString(16).padStart(2, '0'))
    return [id, hex.join(''), sha256?.digest('hex')]
  }

  parentPort?.on('message', ({ steps, memory: brought }: Batch) => {
    const touched = new Set<Message>()
    for (const step of steps) {
      const message = messages.get(step[1]) as Message
      if (step[0] === 'begin') {
        const state = Uint32Array.of(0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476)
        messages.set(step[1], { state, sha256: step[2] ? createHash('sha256') : undefined, queue: [], queued: 0, length: 0, hashed: 0 })
      } else if (step[0] === 'drop') {
        messages.delete(step[1])
        touched.delete(message)
      } else {
        touched.add(message)
        if (step[0] === 'bytes') {
          add(message, new Uint8Array(brought, step[2], step[3] - step[2]))
          message.length += step[3] - step[2]
        } else pad(message)
      }
    }
    hashAll([...touched])
    const answer: BatchReply = { ended: steps.filter(([what]) => what === 'end').map(([, id]) => ended(id)), memory: brought }
    parentPort.postMessage(answer, [brought])
  })
}
