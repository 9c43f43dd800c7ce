// The random faults of a user's simulation: which of the allowed kinds a seed uses, when each fault begins, and the log of faults.
// A test may last only milliseconds of virtual time, so faults are triggered mainly by its calls, and additionally by a timer.
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { GATEWAY, type GatewayProcess } from '../gateway.ts'
import type { Settings } from '../settings.ts'
import type { SimCluster } from '../sim-cluster.ts'
import type { ClusterFaultKind, FaultEvent, FaultKind, S3FaultKind } from '../types.ts'
import { type Fault, type FaultContext, NETWORK, withDaemon } from './context.ts'
import { crash, crashAfterAck, crashAll, crashInWrite, pause } from './crashes.ts'
import { failingDisk, slowDisk } from './disks.ts'
import { oneWay, partition, resets, slowLinks, slowNetwork } from './network.ts'

/** Each seed picks its own rate. Some bugs need a single fault followed by calm, and others need several consecutive faults. */
const CHANCES_AT_REQUEST = [0.1, 0.25, 0.4]
const CHANCES_AT_CALL = [0.05, 0.15, 0.4]
const CHANCE_OF_KIND = 0.6
const TICK_MS = 1000
/** The maximum delay from a call to its fault, so that the fault hits before or during the operation. */
const START_DELAY_MS_MAX = 8
const CONCURRENT_FAULTS_MAX = 2
/** The factor by which faults are shorter than in the project's own simulations. */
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
    ['power loss', crash(true)],
    ['kill -9', crash(false)],
    ['power loss during a write', crashInWrite],
    ['power loss', crashAll('osd')],
    ['OSDs lose power at the next acknowledgement', crashAfterAck],
  ],
  pause: [['daemon paused', pause]],
  partition: [
    ['network partition', partition],
    ['one-way link failure', oneWay],
  ],
  network: [
    ['connection resets', resets],
    ['slow network', slowNetwork],
    ['slow links', slowLinks],
  ],
  disk: [
    ['slow disk', slowDisk],
    ['disk failure', failingDisk],
  ],
}
const isOfCluster = (kind: FaultKind): kind is ClusterFaultKind => kind in ofCluster

export class RandomFaults {
  readonly events: FaultEvent[] = []
  /** The daemons, and NETWORK, that a fault or the test is using. */
  readonly busy = new Set<string>()
  readonly isMild: boolean
  /** The virtual time at which the cluster became ready. */
  sinceMs = 0
  readonly #context: FaultContext
  readonly #gateway: GatewayProcess
  /** A separate stream, so that the choice of affected requests does not depend on the cluster's timing. */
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
    // A few kinds per seed find more bugs than all kinds together.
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
    const ofMds: NamedFault = ['power loss', crashMds]
    const ofGateway: NamedFault = ['kill -9 and restart', () => this.#crashGateway()]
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
  /** Called when a client receives an acknowledgement. */
  onAnswer(): void {
    const { cluster } = this.#context
    const before = new Set(this.busy)
    cluster.acknowledged()
    const hit = [...this.busy].filter((daemon) => !before.has(daemon))
    if (hit.length > 0) this.note('crash', `power loss: ${hit.join(' ')}`)
  }
  /** Runs `work` while no fault may kill the gateway. */
  async sparingGateway<T>(work: () => Promise<T>): Promise<T> {
    this.#spared++
    try {
      return await work()
    } finally {
      this.#spared--
    }
  }
  /** Runs work in the background. The faults count as finished only when it has finished. */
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
    // A fault claims its targets synchronously.
    const taken = [...this.busy].filter((name) => !before.has(name))
    const whom = taken.includes(NETWORK) ? cutsOf(cluster) : taken.filter((name) => name.includes('.')).join(' ')
    const needsNobody = kind === 'network' || fault === slowDisk
    if (whom !== '' || needsNobody) this.note(kind, whom === '' ? words : `${words}: ${whom}`)
    await over
  }
  /** Restarts the gateway as if it were behind a proxy: requests in flight are cut, and new requests wait. */
  async #crashGateway(): Promise<void> {
    if (this.busy.has(GATEWAY) || this.#spared > 0) return
    this.busy.add(GATEWAY)
    this.#context.cluster.kill(GATEWAY, { powerLoss: false })
    this.#gateway.start()
    await this.#context.sleep(1000)
    this.busy.delete(GATEWAY)
  }
}

/** Describes the cut links. "mon.a osd.0 | osd.1 rgw.a" means that the first group cannot reach the second. */
function cutsOf({ world: { network } }: SimCluster): string {
  const targets = new Map<string, string[]>()
  for (const [from = '', to = ''] of [...network.cuts].map((link) => link.split('>'))) {
    if (!targets.get(to)?.includes(from)) targets.set(from, [...(targets.get(from) ?? []), to])
  }
  const alike = Map.groupBy(targets.keys(), (from) => targets.get(from)?.sort().join(' '))
  return [...alike].map(([to, from]) => `${from.sort().join(' ')} | ${to}`).join(', ')
}
