// The main workload: clients that read and modify a few objects at random, and record each call with its times and its result.

import type { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import type { SimRandom } from '../../../src/env/sim/mod.ts'
import { isCode, NO_SNAPS, RadosError, type SnapContext } from '../../../src/librados/mod.ts'
import { type Input, type ObjectOperation, type Output, perform, type Step } from '../checks/object-model.ts'
import { connectAnyProtocol } from './ceph-clients.ts'
import { type AnyIo, speaksCeph } from './common-api.ts'

export const POOL = 'data'
const SNAPSHOT_CHANCE = 0.06
const SNAPSHOTS_MAX = 6
/** The maximum number of timed-out writes per object. Each unknown outcome makes the history more expensive to check. */
const GIVEN_UP_MAX = 6

/** Clients put a timeout of up to about `ms` on half of their writes. */
interface TimeoutPolicy {
  readonly random: SimRandom
  readonly ms: number
}
/** Each kind of choice has its own random stream, so that adding a kind does not change the others. */
export interface WorkloadOptions {
  /** If absent, clients take no snapshots. */
  readonly snapRandom?: SimRandom | undefined
  /** If present, clients use every kind of operation, not only the basic kinds. */
  readonly moreRandom?: SimRandom | undefined
  /** If absent, clients wait for every reply without a timeout. */
  readonly patience?: TimeoutPolicy | undefined
  /** Whether objects may have an omap. */
  readonly omap: boolean
}

export class Workload {
  readonly cluster: SimCluster
  readonly histories = new Map<string, ObjectOperation[]>()
  readonly #random: SimRandom
  readonly #objects: readonly string[]
  readonly #omap: boolean
  /** The operations in flight, by process. */
  readonly #pending = new Map<string, { client: string; oid: string; input: Input; call: number }[]>()
  /** The clients that have not finished. */
  readonly running = new Set<string>()
  #token = 0
  #stopped = false
  readonly #givenUp = new Map<string, number>()
  done = 0
  /** The number of recorded operations, by kind. */
  readonly counts: Record<string, number> = {}
  readonly #snapRandom: SimRandom | undefined
  readonly #moreRandom: SimRandom | undefined
  readonly #patience: TimeoutPolicy | undefined
  /** The snapshots that exist as far as the clients know, newest first. */
  #snaps: number[] = []
  #snapSeq = 0
  /** Earlier snap contexts. Clients occasionally write under one of these stale contexts. */
  readonly #contexts: SnapContext[] = []
  /** The snapshots whose removal has been requested. */
  readonly removedSnaps = new Set<number>()
  /** The snapshots whose removal the monitors have confirmed. */
  readonly gone = new Set<number>()
  snapshots = 0

  constructor(cluster: SimCluster, random: SimRandom, objects: readonly string[], habits: WorkloadOptions) {
    this.#patience = habits.patience
    this.#moreRandom = habits.moreRandom
    this.#omap = habits.omap
    this.#snapRandom = habits.snapRandom
    this.cluster = cluster
    this.#random = random
    this.#objects = objects
    for (const oid of objects) this.histories.set(oid, [])
    cluster.world.onDeath((process) => this.#died(process))
  }

  /** Starts a client that runs until `stop`. It has `depth` concurrent loops, which pause between operations. */
  client(process: string, pauseMsMax: number, depth: number): void {
    this.#live(
      process,
      pauseMsMax,
      Array.from({ length: depth }, () => undefined),
    )
  }
  /** Starts a read-only client with one loop per object, so that a blocked object does not stop the reads of the others. */
  reader(process: string, pauseMsMax: number): void {
    this.#live(process, pauseMsMax, this.#objects)
  }
  #live(process: string, pauseMsMax: number, lanes: readonly (string | undefined)[]): void {
    this.running.add(process)
    const life = async (): Promise<void> => {
      const rados = await connectAnyProtocol(this.cluster, process)
      const io = await rados.openPool(POOL)
      const lane = async (oid: string | undefined): Promise<void> => {
        while (!this.#stopped) {
          if (oid === undefined && this.#snapRandom?.chance(SNAPSHOT_CHANCE)) await this.#snapshot(io)
          await this.#one(
            process,
            io,
            oid ?? this.#random.pick(this.#objects),
            this.#atSnapshots(io, oid === undefined ? this.#chance() : { kind: 'read' }),
          )
          await this.cluster.world.sleep(this.#random.float() * pauseMsMax)
        }
      }
      await Promise.all(lanes.map(lane))
      this.running.delete(process)
      await rados.close()
    }
    life().catch((error) => {
      this.running.delete(process)
      this.cluster.violation(`${process} failed: ${(error as Error).stack ?? error}`)
    })
  }

  /** Stops issuing operations. Those in flight still complete. */
  stop(): void {
    this.#stopped = true
  }
  get waiting(): string {
    return [...this.#pending]
      .flatMap(([process, ops]) => ops.map(({ oid, call }) => `${process} ${oid} since ${call.toFixed(3)}`))
      .join(', ')
  }

  async #one(process: string, io: AnyIo, oid: string, drawn: Input): Promise<void> {
    const input = drawn.kind === 'write' ? { ...drawn, byCeph: speaksCeph(io) } : drawn
    const pending = { client: process, oid, input, call: this.cluster.world.nowMs }
    const mine = this.#pending.get(process) ?? []
    this.#pending.set(process, mine)
    mine.push(pending)
    const timeoutMs = input.kind === 'write' ? this.#limitMs(oid) : undefined
    let isSent = true
    const output = await perform(io, oid, input, timeoutMs ? { timeoutMs } : {}).catch((error: unknown) => {
      // librados refuses some combinations of steps in Ceph's protocol. They are not recorded, so the checker proves that they had no effect.
      isSent = !(input.kind === 'write' && input.byCeph && input.steps.length > 1 && isCode(error, 'EOPNOTSUPP'))
      if (!isSent) return undefined
      // No replica could be read. A failed read is not recorded, and the outcome of a failed write is unknown.
      if (this.cluster.mayFailReads && isCode(error, 'EIO')) return undefined
      if (timeoutMs && isCode(error, 'ETIMEDOUT')) {
        this.#givenUp.set(oid, (this.#givenUp.get(oid) ?? 0) + 1)
        return undefined
      }
      throw error
    })
    mine.splice(mine.indexOf(pending), 1)
    if (output || (input.kind === 'write' && isSent)) this.#note(pending, output)
    if (output && 'version' in output) this.cluster.acknowledged()
  }
  /** Draws the timeout of a write. A write that times out is not resent, and may or may not have been applied. */
  #limitMs(oid: string): number | undefined {
    if (!this.#patience || (this.#givenUp.get(oid) ?? 0) >= GIVEN_UP_MAX) return undefined
    const { random, ms } = this.#patience
    return random.chance(0.5) ? 50 + random.float() * ms : undefined
  }
  /** Creates or removes a snapshot. */
  async #snapshot(io: AnyIo): Promise<void> {
    const random = this.#snapRandom as SimRandom
    try {
      if (this.#snaps.length < SNAPSHOTS_MAX && random.chance(0.6)) {
        const snap = await io.createSelfManagedSnap({ timeoutMs: 0 })
        if (snap <= 0) this.cluster.violation(`a new snapshot has the invalid id ${snap}`)
        this.#snaps = [...this.#snaps, snap].sort((a, b) => b - a)
        this.#snapSeq = Math.max(this.#snapSeq, snap)
        this.#contexts.push({ seq: this.#snapSeq, snaps: this.#snaps })
        this.snapshots++
      } else if (this.#snaps.length > 0) {
        const snap = random.pick(this.#snaps)
        this.#snaps = this.#snaps.filter((other) => other !== snap)
        this.#contexts.push({ seq: this.#snapSeq, snaps: this.#snaps })
        this.removedSnaps.add(snap)
        await io.removeSelfManagedSnap(snap, { timeoutMs: 0 })
        this.gone.add(snap)
      }
    } catch (error) {
      // The unknown outcome does not matter: clients use only the ids that they were given, and never an id whose removal was requested.
      if (!(error instanceof RadosError) || error.code !== 'ETIMEDOUT') throw error
    }
  }
  /** Adapts an operation to the snapshots: a read may target a snapshot, and a write gets a snap context. */
  #atSnapshots(io: AnyIo, input: Input): Input {
    const random = this.#snapRandom
    if (!random || this.#snapSeq === 0) return input
    if (input.kind === 'read') return this.#snaps.length > 0 && random.chance(0.5) ? { ...input, snap: random.pick(this.#snaps) } : input
    const context = random.chance(0.9) ? { seq: this.#snapSeq, snaps: this.#snaps } : random.pick([NO_SNAPS, ...this.#contexts])
    if (this.#snaps.length === 0 || !random.chance(0.1)) return { ...input, context }
    const rollback: Step = { op: 'rollback', snap: random.pick(this.#snaps) }
    // Ceph refuses a rollback that follows a write in the same operation, and shows later steps the object from before the rollback.
    const before = speaksCeph(io) && input.steps.some(readsObject) ? [rollback] : [rollback, ...input.steps]
    const behind = speaksCeph(io) ? [] : [[...input.steps, rollback]]
    return { ...input, context, steps: random.pick([[rollback], before, ...behind]) }
  }

  /** Reads the final state of every object, at the head and at each snapshot. */
  async readAll(process: string, io: AnyIo): Promise<void> {
    for (const oid of this.#objects) {
      const call = this.cluster.world.nowMs
      this.#note({ client: process, oid, input: { kind: 'read' }, call }, await perform(io, oid, { kind: 'read' }))
      for (const snap of this.#snaps) {
        const input = { kind: 'read', snap } as const
        this.#note({ client: process, oid, input, call: this.cluster.world.nowMs }, await perform(io, oid, input))
      }
    }
  }
  #note({ client, oid, input, call }: { client: string; oid: string; input: Input; call: number }, output: Output | undefined): void {
    this.done++
    for (const kind of input.kind === 'read' ? [input.snap === undefined ? 'read' : 'readAtSnapshot'] : input.steps.map(({ op }) => op)) {
      this.counts[kind] = (this.counts[kind] ?? 0) + 1
    }
    this.histories.get(oid)?.push({ client, input, output, call, return: this.cluster.world.nowMs })
  }
  /** The pending writes of a dead client may or may not take effect. */
  #died(process: string): void {
    for (const pending of this.#pending.get(process) ?? []) if (pending.input.kind === 'write') this.#note(pending, undefined)
    this.#pending.delete(process)
    this.running.delete(process)
  }

  #chance(): Input {
    const random = this.#random
    const more = this.#moreRandom
    if (random.chance(0.42)) return more?.chance(0.4) ? { kind: 'read', sparse: true } : { kind: 'read' }
    if (more?.chance(0.35)) return this.#write(more, more.pick(moreWrites), more)
    let dice = random.below(WRITES_WEIGHT)
    for (const [weight, make] of writes) {
      dice -= weight
      if (dice < 0) return this.#write(random, make, random)
    }
    throw new Error('unreachable')
  }
  #write(random: SimRandom, make: (random: SimRandom, token: string, name: string) => Step[], names: SimRandom): Input {
    const token = `<${(this.#token++).toString(36)}>`
    const steps = make(random, token, names.pick(['a', 'b']))
    if (this.#omap || !steps.some(needsOmap)) return { kind: 'write', steps }
    return { kind: 'write', steps: [...steps.filter((step) => !needsOmap(step)), { op: 'append', data: token }] }
  }
}

/** addNumber keeps its number in the omap. */
const needsOmap = ({ op }: Step): boolean => op.startsWith('omap') || op === 'addNumber'
const readsObject = ({ op }: Step): boolean => op === 'xattrIs' || op === 'cmpExt' || op === 'omapCmp' || op === 'addNumber'

/** The basic kinds of writes, with their weights. Every value carries a unique token. */
const writes: readonly (readonly [weight: number, make: (random: SimRandom, token: string, name: string) => Step[]])[] = [
  [12, (random, token) => [{ op: 'writeFull', data: token.repeat(1 + random.below(4)) }]],
  [8, (random, token) => [{ op: 'write', data: token, offset: random.below(24) }]],
  [8, (_, token) => [{ op: 'append', data: token }]],
  [4, () => [{ op: 'remove' }]],
  [4, (_, token, name) => [{ op: 'setXattr', name, value: token }]],
  [4, (_, token, name) => [{ op: 'omapSet', key: name, value: token }]],
  [3, (_, token, name) => [{ op: 'assertExists' }, { op: 'omapSet', key: name + token, value: token }]],
  [2, (_, _token, name) => [{ op: 'assertExists' }, { op: 'omapRm', key: name }]],
  [2, (_, _token, name) => [{ op: 'assertExists' }, { op: 'rmXattr', name }]],
  [2, (_, token) => [{ op: 'createExclusive' }, { op: 'write', data: token, offset: 0 }]],
  [
    3,
    (_, token, name) => [
      { op: 'writeFull', data: token },
      { op: 'setXattr', name, value: token },
      { op: 'omapSet', key: name, value: token },
    ],
  ],
  [2, (random) => [{ op: 'assertExists' }, { op: 'truncate', size: random.below(30) }]],
  [2, (random) => [{ op: 'assertExists' }, { op: 'zero', offset: random.below(20), length: 1 + random.below(5) }]],
  [2, (_, token) => [{ op: 'assertExists' }, { op: 'omapClear' }, { op: 'append', data: token }]],
  [
    2,
    (_, token, name) => [
      { op: 'xattrIs', name, value: '' },
      { op: 'setXattr', name, value: token },
      { op: 'append', data: token },
    ],
  ],
  // These writes span several blocks, so that torn or lost blocks are detected.
  [3, (random, token) => [{ op: 'writeFull', data: token.repeat(300 + random.below(3000)) }]],
  [2, (random, token) => [{ op: 'write', data: token.repeat(300 + random.below(3000)), offset: random.below(20_000) }]],
  [1, (random, token) => [{ op: 'writeFull', data: token.repeat(20_000 + random.below(20_000)) }]],
]
/** The additional kinds of writes (`moreRandom`). */
const moreWrites: readonly ((random: SimRandom, token: string, name: string) => Step[])[] = [
  (random, token) => [{ op: 'writeSame', data: token, offset: random.below(40), times: 1 + random.below(4) }],
  (random, token) => [{ op: 'writeSame', data: token, offset: random.below(9000), times: 1000 + random.below(1000) }],
  (random, token) => [
    { op: 'cmpExt', data: '\0'.repeat(1 + random.below(3)), offset: random.below(30) },
    { op: 'write', data: token, offset: random.below(30) },
  ],
  (_, token, name) => [
    { op: 'omapCmp', key: name, value: '' },
    { op: 'omapSet', key: name, value: token },
  ],
  (_, token, name) => [
    { op: 'xattrIs', name, value: '' },
    { op: 'cmpExt', data: '<', offset: 0 },
    { op: 'setXattr', name, value: token },
  ],
  (random) => [
    random.pick<Step>([
      { op: 'omapRmRange', from: 'a', to: 'b' },
      { op: 'omapRmRange', from: 'a<', to: 'o' },
    ]),
  ],
  (_, token) => [{ op: 'omapSetHeader', value: token }],
  (_, token, name) => [{ op: 'omapClear' }, { op: 'omapSet', key: name, value: token }, { op: 'omapSetHeader', value: token }],
  (random) => [{ op: 'addNumber', value: 1 + random.below(9) }],
  (random, token) => [
    { op: 'addNumber', value: 1 + random.below(9) },
    { op: 'append', data: token },
  ],
  (random, token) => [{ op: 'create' }, { op: 'truncate', size: random.below(9000) }, { op: 'append', data: token }],
  // With many keys, recovery needs several pieces.
  (random, token) =>
    Array.from({ length: 3 + random.below(12) }, (_, i): Step => ({ op: 'omapSet', key: `k${i}`, value: token.repeat(40) })),
  (random) => [{ op: 'assertExists' }, { op: 'zero', offset: random.below(20_000), length: 1 + random.below(20_000) }],
]
const WRITES_WEIGHT = writes.reduce((sum, [weight]) => sum + weight, 0)
