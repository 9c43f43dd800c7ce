// One thread that hashes, as the main thread sees it. Bytes are copied into one batch while the thread works on the one before: so the more
// there is to do, the more messages a batch has, which the thread hashes side by side. A message whose sender is slow holds up no other.
import { setImmediate } from 'node:timers'
import type { Worker } from 'node:worker_threads'
import { md5Wasm, SepiolaError } from '../../../base/mod.ts'
import type { Digested, RunningDigests } from '../../types.ts'
import { type Batch, type BatchReply, hashInThread, type Step } from './thread.ts'

const BATCH_BYTES_MAX = 8 << 20
/** Unless a digest is waited for, a batch leaves when it has so much for each message that is open. */
const BATCH_BYTES_EACH = 512 << 10
/** And at the latest with so many steps, however few bytes they bring. */
const BATCH_STEPS = 1024

export class Hasher {
  /** False: the thread could not be started. */
  readonly ready: Promise<boolean>
  /** Messages that have begun and are neither hashed nor dropped. */
  open = 0
  /** Set once the thread has ended. */
  failure: Error | undefined
  readonly #worker: Worker
  readonly #onIdle: () => void
  readonly #digests = new Map<number, PromiseWithResolvers<Digested>>()
  #lastId = 0
  /** The batch that gathers, and the part of the memory that it has filled. */
  #steps: Step[] = []
  #memory = new Uint8Array(BATCH_BYTES_MAX)
  #filled = 0
  /** The other batch's memory; undefined while the thread has it. */
  #spare: ArrayBuffer | undefined
  #isAwaited = false
  #isDue = false
  /** For those who wait for room in the next batch. */
  #spaceAvailable: PromiseWithResolvers<void> | undefined

  /** @param onIdle called whenever no message is open any more. @throws where threads are not to be had. */
  constructor(onIdle: () => void) {
    this.#onIdle = onIdle
    // Without what the program was told to load first, or how to read its own text.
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
    // The answer to this empty batch says that the thread is ready.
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
        const digest = Promise.withResolvers<Digested>()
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

  stop(): void {
    void this.#worker.terminate()
  }

  /** @returns how many of the bytes found room. */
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

  /** Sends the batch if its time has come, with what else this turn brings. */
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
    // Somebody may wait for the answer and for nothing else.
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
    this.failure ??= new SepiolaError('EIO', 'the thread that hashes has ended', { cause })
    for (const { reject } of this.#digests.values()) reject(this.failure)
    this.#digests.clear()
    this.#spaceAvailable?.resolve()
  }
}
