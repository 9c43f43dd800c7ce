// File systems mounted on a real in-process MDS. A test can observe their requests and drop replies.
import type { MessageBody } from '../../proto/mod.ts'
import type { ClusterPort } from '../../src/cephfs/client/cluster-port.ts'
import { FileSystem, type MountOptions } from '../../src/cephfs/mod.ts'
import type { Dispatcher, Messenger } from '../../src/msg/mod.ts'
import { MdsHarness } from './mds-harness.ts'
import type { MemoryRados } from './memory-ioctx.ts'

export class MountHarness {
  readonly mds: MdsHarness
  /** Operations that were sent to the MDS. */
  readonly asked: number[] = []
  /** The next successful reply to this operation is dropped, and the MDS restarts. */
  loseAnswerTo: number | undefined
  readonly #mounts: FileSystem[] = []
  readonly #pools: MemoryRados[] = []
  #restarting: Promise<void> = Promise.resolve()

  private constructor(mds: MdsHarness) {
    this.mds = mds
  }
  static async create(): Promise<MountHarness> {
    return new MountHarness(await MdsHarness.create())
  }

  async mount(options: MountOptions = {}): Promise<FileSystem> {
    const port = this.mds.port()
    const watched: ClusterPort = { ...port, createMessenger: (dispatcher) => this.#messenger(port, dispatcher) }
    const fs = await FileSystem.mountOn(watched, options)
    this.#mounts.push(fs)
    this.#pools.push(port.memory)
    return fs
  }
  /** Returns the RADOS client of the n-th mount. */
  pools(n: number): MemoryRados {
    return this.#pools[n] as MemoryRados
  }
  #messenger(port: ClusterPort, dispatcher: Dispatcher): Messenger {
    const ops = new Map<number, number>()
    const messenger = port.createMessenger({
      ...dispatcher,
      onMessage: (session, message) => {
        if (
          message.type === 'ClientReply' &&
          message.body.result >= 0 &&
          ops.get(message.body.tid) === this.loseAnswerTo &&
          this.loseAnswerTo !== undefined
        ) {
          this.loseAnswerTo = undefined
          this.#restarting = this.mds.restart()
          return
        }
        dispatcher.onMessage(session, message)
      },
    })
    return {
      ...messenger,
      connect: (to) => {
        const session = messenger.connect(to)
        const send = session.send.bind(session)
        return Object.assign(session, {
          send: ((type, body, data) => {
            if (type === 'ClientRequest') {
              const { tid, op } = body as MessageBody<'ClientRequest'>
              ops.set(tid, op)
              this.asked.push(op)
            }
            send(type, body, data)
          }) as typeof send,
        })
      },
    }
  }
  /** Returns the number of MDS requests that a call sends. */
  async requests(run: () => Promise<unknown>): Promise<number> {
    const before = this.asked.length
    await run()
    return this.asked.length - before
  }

  /** Evicts all clients as an MDS evicts unresponsive ones: they are blocklisted and their sessions end. */
  evictAll(): void {
    const { sessions } = this.mds.core
    for (const session of [...sessions.all]) sessions.evict(session, 'for the test')
    this.mds.tick()
  }

  async end(): Promise<void> {
    await this.#restarting
    for (const fs of this.#mounts) await fs.unmount()
    await this.mds.stop()
    if (this.mds.failures.length > 0) throw this.mds.failures[0]
  }
}
