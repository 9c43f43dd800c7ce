// Runs a gateway on a worker thread, so that a server uses a second core. This is the main thread's side; main.ts runs on the worker.
import { MessageChannel, Worker } from 'node:worker_threads'
import { type Logger, SepiolaError } from '../../../src/base/mod.ts'
import type { LocalNetwork } from '../../../src/env/mod.ts'
import { acceptFromThread } from '../../../src/env/node/mod.ts'
import { type HostedDaemon, type Hosting, unlessAborted } from '../hosted.ts'
import type { ThreadCall, ThreadEvent, ThreadSettings, ThreadStart } from './protocol.ts'

export interface ThreadHosting extends ThreadSettings {
  readonly network: LocalNetwork
  readonly log: Logger
}

/** The thread's script: the built file if this code is bundled into a chunk of dist/, otherwise its source. */
function threadScript(): URL {
  const here = import.meta.url
  return new URL(here.endsWith('.ts') ? '../../../src/entry/daemon-thread.ts' : '../daemon-thread.js', here)
}

/** Starts the thread. Terminating it closes its sockets and files, and a gateway has no other state. */
export async function hostOnThread({ network, log, authorities }: ThreadHosting, hosting: Hosting): Promise<HostedDaemon> {
  const { name, dir, faults, partition, notice, signal } = hosting
  const { port1, port2: bridge } = new MessageChannel()
  const workerData: ThreadStart = { name, dir, faults, partition, notice, authorities, bridge }
  const worker = new Worker(threadScript(), { name, workerData, transferList: [bridge] })
  acceptFromThread(port1, network)

  const calls: PromiseWithResolvers<void>[] = []
  let isRunning = false
  let hasExited = false
  let failure: Error | undefined
  const answer = (): Promise<void> => {
    const call = Promise.withResolvers<void>()
    calls.push(call)
    return call.promise
  }
  const call = async (...message: ThreadCall): Promise<void> => {
    if (hasExited) return
    worker.postMessage(message)
    await answer()
  }
  const kill = async (): Promise<void> => {
    isRunning = false
    await worker.terminate()
  }
  worker.on('message', (event: ThreadEvent) => {
    if (event[0] === 'done') calls.shift()?.resolve()
    else if (event[0] === 'failed') calls.shift()?.reject(new SepiolaError(event[1], event[2]))
    else if (event[0] === 's3Fault') hosting.onS3Fault(event[1])
    else log[event[1]](JSON.parse(event[2]) as object, event[3])
  })
  worker.once('error', (error: Error) => {
    failure = error
    log.error({ daemon: name, err: error.stack }, 'the thread of a daemon has failed')
  })
  worker.once('exit', (code) => {
    hasExited = true
    const error = new SepiolaError('EIO', failure?.message ?? `the thread of ${name} exited with code ${code}`, { cause: failure })
    for (const { reject } of calls.splice(0)) reject(error)
    if (isRunning) hosting.onFatal(error, Promise.resolve())
  })

  await unlessAborted(name, answer(), signal).catch(async (error: unknown) => {
    await kill()
    throw error
  })
  isRunning = true
  return {
    inside: {},
    async stop(): Promise<void> {
      isRunning = false
      await call('stop').finally(kill)
    },
    kill,
    setPaused: (isPaused) => call('setPaused', isPaused),
    setPartition: (next) => call('setPartition', next),
    setFaults: (next) => call('setFaults', next),
  }
}
