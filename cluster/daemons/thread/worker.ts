// A worker thread of a gateway, as the main thread controls it. main.ts runs on the thread.

import { MessageChannel, Worker } from 'node:worker_threads'
import { causedBy } from '../../../src/base/causes.ts'
import { type Logger, SepiolaError } from '../../../src/base/mod.ts'
import type { LocalNetwork } from '../../../src/env/mod.ts'
import { acceptFromThread } from '../../../src/env/node/mod.ts'
import type { Hosting } from '../hosted.ts'
import type { Member } from './member.ts'
import type { ThreadCall, ThreadEvent, ThreadStart } from './protocol.ts'

export interface WorkerHost extends Pick<Hosting, 'onS3Fault'> {
  readonly network: LocalNetwork
  readonly log: Logger
}

/** The thread's script: the built file if this code is bundled into a chunk of dist/, otherwise its source. */
function threadScript(): URL {
  const here = import.meta.url
  return new URL(here.endsWith('.ts') ? '../../../src/entry/daemon-thread.ts' : '../daemon-thread.js', here)
}

export class GatewayWorker implements Member {
  readonly exited: Promise<Error>
  readonly #worker: Worker
  readonly #calls: PromiseWithResolvers<void>[] = []
  #hasExited = false

  constructor({ network, log, onS3Fault }: WorkerHost, start: Omit<ThreadStart, 'bridge'>) {
    const { name, membership } = start
    const { port1, port2: bridge } = new MessageChannel()
    const transferList = [bridge, ...(membership?.ports.filter((port) => port !== undefined) ?? [])]
    // V8 counts three semi-spaces. A size on the process's command line takes precedence.
    const resourceLimits = { maxYoungGenerationSizeMb: 3 * start.memory.semiSpaceMib }
    const worker = new Worker(threadScript(), { name, workerData: { ...start, bridge }, transferList, resourceLimits })
    acceptFromThread(port1, network)
    this.#worker = worker
    worker.on('message', (event: ThreadEvent) => {
      if (event[0] === 'done') this.#calls.shift()?.resolve()
      else if (event[0] === 'failed') this.#calls.shift()?.reject(causedBy(new SepiolaError(event[1], event[2]), ...event[3]))
      else if (event[0] === 's3Fault') onS3Fault(event[1])
      else log[event[1]](JSON.parse(event[2]) as object, event[3])
    })
    let failure: Error | undefined
    worker.once('error', (error: Error) => {
      failure = error
      log.error({ daemon: name, err: error.stack }, 'the thread of a daemon has failed')
    })
    this.exited = new Promise((resolve) =>
      worker.once('exit', (code) => {
        this.#hasExited = true
        const error = new SepiolaError('EIO', failure?.message ?? `the thread of ${name} exited with code ${code}`, { cause: failure })
        for (const { reject } of this.#calls.splice(0)) reject(error)
        resolve(error)
      }),
    )
  }

  /** The time that the thread has not spent waiting for events. */
  get activeMs(): number {
    return this.#worker.performance.eventLoopUtilization().active
  }

  #ask(message: ThreadCall | 'start'): Promise<void> {
    const call = Promise.withResolvers<void>()
    this.#calls.push(call)
    this.#worker.postMessage(message)
    return call.promise
  }
  /** Until this call, the thread only loads its code. */
  async start(): Promise<void> {
    if (this.#hasExited) throw await this.exited
    await this.#ask('start')
  }
  async call(message: ThreadCall): Promise<void> {
    if (!this.#hasExited) await this.#ask(message)
  }

  async terminate(): Promise<void> {
    await this.#worker.terminate()
  }
}
