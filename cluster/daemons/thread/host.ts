// Runs a server's gateway on several threads, as one daemon. It starts with one worker thread, and adds more when it is busy. If a thread
// exits, all end, and the next gateway gets new shared memory, so nothing that a thread held can stay charged.

import { randomBytes } from 'node:crypto'
import { performance } from 'node:perf_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import { MessageChannel, type MessagePort } from 'node:worker_threads'
import { delayToNextTick, type Env } from '../../../src/env/mod.ts'
import { endSharedBudget, newSharedBudget } from '../../../src/rgw/common/budget-table.ts'
import { Demand } from '../../../src/rgw/common/threads/demand.ts'
import { JoinedThreads } from '../../../src/rgw/common/threads/joined.ts'
import type { SharedState } from '../../../src/rgw/common/threads/mod.ts'
import { MAY_GROW, newTallies, sharedTally } from '../../../src/rgw/common/threads/tally.ts'
import type { Faults } from '../../faults/injected.ts'
import type { Links } from '../../faults/links.ts'
import { memoryPlanOf } from '../../memory/plan.ts'
import { type HostedDaemon, type Hosting, unlessAborted } from '../hosted.ts'
import { MainThreadMember } from './main-thread-member.ts'
import type { Member } from './member.ts'
import { sharesMainThread, type ThreadCall, type ThreadSettings } from './protocol.ts'
import { GatewayWorker, type WorkerHost } from './worker.ts'

export type ThreadHosting = ThreadSettings & Pick<WorkerHost, 'network'> & { readonly env: Env }

const READY_CHECK_MS = 50
const CHECK_MS = 250
/** A thread is added when the running threads work for this share of the time. */
const BUSY_SHARE = 0.5
/** Threads that work less than this share of the time are watched less often. */
const IDLE_SHARE = 0.05
const IDLE_CHECK_MS = 1000

/** Returns each thread's ports to the others. */
function connectAll(count: number): (MessagePort | undefined)[][] {
  const indexes = [...Array(count).keys()]
  const channels = indexes.map((to) => indexes.slice(0, to).map(() => new MessageChannel()))
  return indexes.map((from) => indexes.map((to) => channels[from]?.[to]?.port1 ?? channels[to]?.[from]?.port2))
}

export class ThreadedGateway implements HostedDaemon {
  readonly inside = {}
  readonly #given: ThreadHosting
  readonly #hosting: Hosting
  readonly #shared: SharedState
  readonly #ports: (MessagePort | undefined)[][]
  readonly #newMember: (index: number) => Member
  readonly #members: Member[] = []
  /** The members that have not started yet, in the order of their indexes. */
  readonly #coming: Member[] = []
  /** The latest call of each kind, which a new thread has to repeat. */
  readonly #calls = new Map<ThreadCall[0], ThreadCall>()
  #isRunning = true
  #isIdle = false

  private constructor(given: ThreadHosting, hosting: Hosting) {
    const { name, dir, faults, links, notice, onS3Fault } = hosting
    const layout = hosting.layout()
    const memory = memoryPlanOf(layout, 'inline', given.cores)
    const count = memory.gatewayThreads
    const sequencer = new BigInt64Array(new SharedArrayBuffer(8))
    this.#given = given
    this.#hosting = hosting
    this.#shared = {
      tallies: newTallies(),
      budget: newSharedBudget(count),
      smallThreads: given.startsAll ? count : given.cores - 1,
      hasOsdOnFirst: sharesMainThread(given, memory),
      sequencer,
      ticketKeys: randomBytes(48),
      startedMs: performance.now(),
    }
    this.#ports = connectAll(count)
    const settings = { s3: layout.s3, options: layout.options }
    const start = { name, dir, faults, links, notice, memory, settings, authorities: given.authorities }
    this.#newMember = (index) => {
      const membership = count > 1 ? { index, shared: this.#shared, ports: this.#ports[index] ?? [] } : undefined
      const { env, network } = given
      if (membership && index === 0 && this.#shared.hasOsdOnFirst) {
        const parts = { memory, threads: new JoinedThreads(membership) }
        return new MainThreadMember({ ...env, network }, { ...hosting, layout: () => ({ ...hosting.layout(), ...settings }) }, parts)
      }
      return new GatewayWorker({ network, log: env.log, onS3Fault }, { ...start, membership })
    }
  }

  /** Resolves when the first thread has started. */
  static async start(given: ThreadHosting, hosting: Hosting): Promise<ThreadedGateway> {
    const gateway = new ThreadedGateway(given, hosting)
    // The first worker loads its code meanwhile, so that a burst of requests need not wait for it.
    if (gateway.#shared.hasOsdOnFirst) gateway.#coming.push(gateway.#newMember(0), gateway.#newMember(1))
    await unlessAborted(hosting.name, gateway.#add(), hosting.signal).catch(async (error: unknown) => {
      await gateway.kill()
      throw error
    })
    gateway.#grow().catch((error: Error) => {
      if (gateway.#isRunning) given.env.log.warn({ daemon: hosting.name, err: error.message }, 'cannot start a further gateway thread')
      return gateway.#coming.pop()?.terminate()
    })
    return gateway
  }

  async #add(): Promise<void> {
    this.#coming[0] ??= this.#newMember(this.#members.length)
    const [member] = this.#coming
    await member.start()
    this.#coming.shift()
    this.#members.push(member)
    void member.exited.then(async (error) => {
      if (!this.#isRunning) return
      // The port must be free before the supervisor learns of the failure.
      await this.kill()
      this.#hosting.onFatal(error, Promise.resolve())
    })
    await Promise.all([...this.#calls.values()].map((call) => member.call(call)))
  }

  async #grow(): Promise<void> {
    const threads = sharedTally(this.#shared.tallies, 'threads')
    while (this.#isRunning && this.#members.length < this.#ports.length) {
      if (threads.get(MAY_GROW) === 0) await sleep(READY_CHECK_MS, undefined, { ref: false })
      else if ((this.#given.startsAll || this.#workers.length === 0 || (await this.#isBusy())) && this.#isRunning) {
        await this.#add()
        threads.add(1)
      }
    }
  }

  get #workers(): GatewayWorker[] {
    return this.#members.filter((member) => member instanceof GatewayWorker)
  }

  /** Watches the workers for a moment. */
  async #isBusy(): Promise<boolean> {
    const { length } = this.#members
    const workers = this.#workers
    const activeMs = (): number => workers.reduce((sum, worker) => sum + worker.activeMs, 0) / workers.length
    const [before, sinceMs] = [activeMs(), performance.now()]
    const delayMs = this.#isIdle ? Math.ceil(delayToNextTick(sinceMs, IDLE_CHECK_MS)) : CHECK_MS
    await sleep(delayMs, undefined, { ref: false })
    const share = (activeMs() - before) / (performance.now() - sinceMs)
    this.#isIdle = share < IDLE_SHARE
    return new Demand(this.#shared).among(length + 1).end > length && share > BUSY_SHARE
  }

  async #callAll(...call: ThreadCall): Promise<void> {
    this.#calls.set(call[0], call)
    await Promise.all(this.#members.map((member) => member.call(call)))
  }
  setPaused(isPaused: boolean): Promise<void> {
    return this.#callAll('setPaused', isPaused)
  }
  setLinks(links: Links): Promise<void> {
    return this.#callAll('setLinks', links)
  }
  setFaults(faults: Faults): Promise<void> {
    return this.#callAll('setFaults', faults)
  }

  /** A thread that has stopped still answers the others, until all have stopped. */
  stop(): Promise<void> {
    this.#isRunning = false
    return this.#callAll('stop').finally(() => this.kill())
  }
  async kill(): Promise<void> {
    this.#isRunning = false
    await Promise.all([...this.#members, ...this.#coming].map((member) => member.terminate()))
    for (const port of this.#ports.flat()) port?.close()
    endSharedBudget(this.#shared.budget)
  }
}
