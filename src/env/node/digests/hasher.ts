// The main thread's handle to one hashing thread. Bytes are copied into a batch while the thread works on the previous batch. Under load a
// batch therefore holds more messages, which the thread hashes in parallel lanes. A message from a slow sender does not delay the others.
import { setImmediate } from 'node:timers'
import type { Worker } from 'node:worker_threads'
import { md5Wasm, SepiolaError } from '../../../base/mod.ts'
import type { MessageDigests, RunningDigests } from '../../types.ts'
import { type Batch, type BatchReply, hashInThread, type Step } from './thread.ts'

const BATCH_BYTES_MAX = 4 << 20
/** Unless a digest is awaited, a batch is sent when it holds this many bytes per open message. */
const BATCH_BYTES_EACH = 512 << 10
/** A batch is also sent when it has this many steps, regardless of its size. */
const BATCH_STEPS = 1024

export class Hasher {
  /** Resolves to false if the thread could not be started. */
  readonly ready: Promise<boolean>
  /** The number of messages that have begun and are neither finished nor dropped. */
  open = 0
  /** Set once the thread has exited. */
  failure: Error | undefined
  readonly #worker: Worker
  readonly #onIdle: () => void
  readonly #digests = new Map<number, PromiseWithResolvers<MessageDigests>>()
  #lastId = 0
  /** The batch being collected, and the filled part of its memory. */
  #steps: Step[] = []
  #memory = new Uint8Array(BATCH_BYTES_MAX)
  #filled = 0
  /** The other batch's memory. Undefined while the thread has it. */
  #spare: ArrayBuffer | undefined
  #isAwaited = false
  #isDue = false
  /** Resolves when the next batch has free space. */
  #spaceAvailable: PromiseWithResolvers<void> | undefined

  /** @param onIdle called whenever the last open message is closed. @throws if threads are not available. */
  constructor(onIdle: () => void) {
    this.#onIdle = onIdle
    // The thread must not inherit the program's preloaded modules or input type.
    const { Worker } = process.getBuiltinModule('node:worker_threads')
    const worker = new Worker(`(${hashInThread})()`, { eval: true, workerData: md5Wasm, execArgv: [], env: {} })
    this.#worker = worker
    this.ready = new Promise((resolve) => {
      const fail = (cause?: unknown): void => {
        this.#fail(cause)
        resolve(false)
      }
      worker.on('error', fail).on('exit', fail)
      worker.on('message', (answer: BatchReply) => {
        resolve(true)
        this.#onReply(answer)
      })
    })
    // The reply to this empty batch shows that the thread is ready.
    this.#post({ steps: [], memory: new ArrayBuffer(BATCH_BYTES_MAX) })
  }

  begin(withSha256: boolean): RunningDigests {
    const id = ++this.#lastId
    let isOpen = true
    this.open++
    this.#steps.push(['begin', id, withSha256])
    return {
      update: async (bytes) => {
        for (let at = 0; isOpen && at < bytes.length; ) {
          if (this.failure) throw this.failure
          at += this.#add(id, bytes.subarray(at))
          if (at < bytes.length) await this.#waitForSpace()
        }
      },
      end: () => {
        if (this.failure) return Promise.reject(this.failure)
        isOpen = false
        const digest = Promise.withResolvers<MessageDigests>()
        this.#digests.set(id, digest)
        this.#steps.push(['end', id])
        this.#isAwaited = true
        this.#sendIfDue()
        return digest.promise
      },
      drop: () => {
        if (!isOpen) return
        isOpen = false
        this.#steps.push(['drop', id])
        this.#sendIfDue()
        this.#closed()
      },
    }
  }

  /** Call this only while no message is open. It frees the batches immediately, because an idle process collects no garbage. */
  stop(): void {
    this.#fail(undefined)
    this.#memory.buffer.transfer(0)
    this.#spare?.transfer(0)
    void this.#worker.terminate()
  }

  /** @returns the number of bytes that fitted into the batch. */
  #add(id: number, bytes: Uint8Array): number {
    const part = bytes.subarray(0, BATCH_BYTES_MAX - this.#filled)
    if (part.length === 0) return 0
    this.#memory.set(part, this.#filled)
    this.#steps.push(['bytes', id, this.#filled, this.#filled + part.length])
    this.#filled += part.length
    this.#sendIfDue()
    return part.length
  }
  #waitForSpace(): Promise<void> {
    this.#spaceAvailable ??= Promise.withResolvers()
    return this.#spaceAvailable.promise
  }

  /** Schedules the batch for sending if it is due. Steps added later in this turn are included. */
  #sendIfDue(): void {
    const spare = this.#spare
    if (!spare || this.#isDue) return
    const enough = Math.min(BATCH_BYTES_MAX, this.open * BATCH_BYTES_EACH)
    if (!this.#isAwaited && this.#filled < enough && this.#steps.length < BATCH_STEPS) return
    this.#isDue = true
    setImmediate(() => this.#send(spare))
  }

  #send(spare: ArrayBuffer): void {
    this.#isDue = false
    if (this.failure) return
    this.#post({ steps: this.#steps, memory: this.#memory.buffer })
    this.#steps = []
    this.#memory = new Uint8Array(spare)
    this.#filled = 0
    this.#spare = undefined
    this.#isAwaited = false
    this.#spaceAvailable?.resolve()
    this.#spaceAvailable = undefined
  }

  #post(batch: Batch): void {
    // The reply may be the only thing that the program is waiting for.
    this.#worker.ref()
    this.#worker.postMessage(batch, [batch.memory])
  }

  #onReply({ ended, memory }: BatchReply): void {
    this.#spare = memory
    this.#worker.unref()
    for (const [id, md5, sha256] of ended) {
      this.#digests.get(id)?.resolve({ md5, sha256 })
      this.#digests.delete(id)
      this.#closed()
    }
    if (this.#steps.length > 0) this.#sendIfDue()
  }
  #closed(): void {
    if (--this.open === 0) this.#onIdle()
  }

  #fail(cause: unknown): void {
    this.failure ??= new SepiolaError('EIO', 'internal error: the hashing thread has exited', { cause })
    for (const { reject } of this.#digests.values()) reject(this.failure)
    this.#digests.clear()
    this.#spaceAvailable?.resolve()
  }
}
