// The faults of a user's simulation: which of the allowed kinds a seed has, when each begins, and the record of what happened.
// A test may be over within milliseconds of virtual time, so faults begin at its calls, and by the clock only beside that.
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { GATEWAY, type GatewayProcess } from '../gateway.ts'
import type { Settings } from '../settings.ts'
import type { SimCluster } from '../sim-cluster.ts'
import type { ClusterFaultKind, FaultEvent, FaultKind, S3FaultKind } from '../types.ts'
import { type Fault, type FaultContext, NETWORK, withDaemon } from './context.ts'
import { crash, crashAfterAck, crashAll, crashInWrite, pause } from './crashes.ts'
import { failingDisk, slowDisk } from './disks.ts'
import { oneWay, partition, resets, slowLinks, slowNetwork } from './network.ts'

/** Each seed has a rate of its own: some bugs need one fault and then peace, others several in a row. */
const CHANCES_AT_REQUEST = [0.1, 0.25, 0.4]
const CHANCES_AT_CALL = [0.05, 0.15, 0.4]
const CHANCE_OF_KIND = 0.6
const TICK_MS = 1000
/** A fault begins up to so long after a call: before it has arrived, or in the middle of it. */
const START_DELAY_MS_MAX = 8
const CONCURRENT_FAULTS_MAX = 2
/** By how much faults are shorter than in the project's own runs. */
const SPEED_UP = 2

type NamedFault = readonly [words: string, fault: Fault]

const crashMds: Fault = (context) =>
  withDaemon(context, 'mds', async (daemon) => {
    context.cluster.kill(daemon)
    await context.sleep(context.random.float() * 3000)
    context.cluster.start(daemon)
  })

const ofCluster: Readonly<Record<ClusterFaultKind, readonly NamedFault[]>> = {
  crash: [
    ['power is cut', crash(true)],
    ['kill -9', crash(false)],
    ['power is cut in a write', crashInWrite],
    ['power is cut', crashAll('osd')],
    ['power of OSDs is cut at the next answer', crashAfterAck],
  ],
  pause: [['a daemon stands still', pause]],
  partition: [
    ['the network is split', partition],
    ['links are cut one way', oneWay],
  ],
  network: [
    ['connections are reset', resets],
    ['the network is slow', slowNetwork],
    ['some links are slow', slowLinks],
  ],
  disk: [
    ['a disk is slow', slowDisk],
    ['a disk fails', failingDisk],
  ],
}
const isOfCluster = (kind: FaultKind): kind is ClusterFaultKind => kind in ofCluster

export class RandomFaults {
  readonly events: FaultEvent[] = []
  /** Daemons, and NETWORK, that a fault or the test has in its hands. */
  readonly busy = new Set<string>()
  readonly isMild: boolean
  /** When the cluster was ready. */
  sinceMs = 0
  readonly #context: FaultContext
  readonly #gateway: GatewayProcess
  /** A stream of its own: which requests are hit does not hang on the cluster's timing. */
  readonly #forRequests: SimRandom
  readonly #atRequest: { readonly kinds: readonly S3FaultKind[]; readonly chance: number }
  readonly #atCall: { readonly kinds: readonly ClusterFaultKind[]; readonly chance: number }
  readonly #moreCrashes: readonly NamedFault[]
  #isCalm = true
  #running = 0
  #spared = 0

  constructor(cluster: SimCluster, gateway: GatewayProcess, { kinds, intensity, mds, rgw }: Settings) {
    const { world } = cluster
    const random = new SimRandom(world.seed, 'weather')
    this.#context = { cluster, random, sleep: (ms) => world.sleep(ms / SPEED_UP), busy: this.busy, beside: (work) => this.beside(work) }
    this.#gateway = gateway
    this.#forRequests = new SimRandom(world.seed, 'requests')
    this.isMild = intensity <= 1
    // A few kinds at a time go deeper than all of them together.
    const some = <Kind>(allowed: readonly Kind[], chances: readonly number[]): { kinds: readonly Kind[]; chance: number } => {
      const drawn = allowed.filter(() => random.chance(CHANCE_OF_KIND))
      const chance = allowed.length === 0 ? 0 : Math.min(0.9, random.pick(chances) * intensity)
      return { kinds: drawn.length > 0 ? drawn : allowed, chance }
    }
    this.#atRequest = some(
      kinds.filter((kind): kind is S3FaultKind => !isOfCluster(kind)),
      CHANCES_AT_REQUEST,
    )
    this.#atCall = some(kinds.filter(isOfCluster), CHANCES_AT_CALL)
    const ofMds: NamedFault = ['power is cut', crashMds]
    const ofGateway: NamedFault = ['kill -9 and a new start', () => this.#crashGateway()]
    this.#moreCrashes = [...(mds > 0 ? [ofMds, ofMds] : []), ...(rgw > 0 ? [ofGateway, ofGateway] : [])]
  }
  get isOver(): boolean {
    return this.#running === 0
  }

  begin(): void {
    const { world } = this.#context.cluster
    this.sinceMs = world.nowMs
    this.#isCalm = false
    const tick = (): void => {
      this.onCall()
      if (!this.#isCalm) world.scheduler.after(TICK_MS, undefined, 'world', tick)
    }
    world.scheduler.after(TICK_MS, undefined, 'world', tick)
  }
  calm(): void {
    this.#isCalm = true
  }
  note(kind: FaultEvent['kind'], what: string): void {
    this.events.push({ atMs: Math.round(this.#context.cluster.world.nowMs - this.sinceMs), kind, what })
  }

  drawForRequest(): S3FaultKind | undefined {
    const random = this.#forRequests
    return !this.#isCalm && random.chance(this.#atRequest.chance) ? random.pick(this.#atRequest.kinds) : undefined
  }
  onCall(): void {
    const { random, cluster } = this.#context
    if (this.#isCalm || this.#running >= CONCURRENT_FAULTS_MAX || !random.chance(this.#atCall.chance)) return
    this.beside(async () => {
      await cluster.world.sleep(random.float() * START_DELAY_MS_MAX)
      if (!this.#isCalm) await this.#strike(random.pick(this.#atCall.kinds))
    })
  }
  /** A client has been told that something is done. */
  onAnswer(): void {
    const { cluster } = this.#context
    const before = new Set(this.busy)
    cluster.acknowledged()
    const hit = [...this.busy].filter((daemon) => !before.has(daemon))
    if (hit.length > 0) this.note('crash', `power is cut: ${hit.join(' ')}`)
  }
  /** No fault ends the gateway meanwhile. */
  async sparingGateway<T>(work: () => Promise<T>): Promise<T> {
    this.#spared++
    try {
      return await work()
    } finally {
      this.#spared--
    }
  }
  /** The faults are not over before this is. */
  beside(work: () => Promise<unknown>): void {
    this.#running++
    work()
      .catch((error: unknown) => this.#context.cluster.violation(`a fault failed: ${(error as Error).stack ?? error}`))
      .finally(() => this.#running--)
  }

  async #strike(kind: ClusterFaultKind): Promise<void> {
    const { random, cluster } = this.#context
    const [words, fault] = random.pick([...ofCluster[kind], ...(kind === 'crash' ? this.#moreCrashes : [])])
    const before = new Set(this.busy)
    const over = fault(this.#context)
    // A fault takes at once whom it is for.
    const taken = [...this.busy].filter((name) => !before.has(name))
    const whom = taken.includes(NETWORK) ? cutsOf(cluster) : taken.filter((name) => name.includes('.')).join(' ')
    const needsNobody = kind === 'network' || fault === slowDisk
    if (whom !== '' || needsNobody) this.note(kind, whom === '' ? words : `${words}: ${whom}`)
    await over
  }
  /** As behind a proxy: what is under way is cut, and what comes meanwhile waits. */
  async #crashGateway(): Promise<void> {
    if (this.busy.has(GATEWAY) || this.#spared > 0) return
    this.busy.add(GATEWAY)
    this.#context.cluster.kill(GATEWAY, { powerLoss: false })
    this.#gateway.start()
    await this.#context.sleep(1000)
    this.busy.delete(GATEWAY)
  }
}

/** "mon.a osd.0 | osd.1 rgw.a": the first do not reach the second. */
function cutsOf({ world: { network } }: SimCluster): string {
  const targets = new Map<string, string[]>()
  for (const [from = '', to = ''] of [...network.cuts].map((link) => link.split('>'))) {
    if (!targets.get(to)?.includes(from)) targets.set(from, [...(targets.get(from) ?? []), to])
  }
  const alike = Map.groupBy(targets.keys(), (from) => targets.get(from)?.sort().join(' '))
  return [...alike].map(([to, from]) => `${from.sort().join(' ')} | ${to}`).join(', ')
}
